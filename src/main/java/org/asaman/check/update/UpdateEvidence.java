package org.asaman.check.update;

import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;

/// Collects the facts on each file of an update's wheel, or of the sdist that an installer would
/// build. [SdistEvidence] adds the files of a wheel's sdist.
final class UpdateEvidence {
  private final PackageUpdate update;
  private final PreviousRelease previous;
  private final ReleaseSource source;
  final FileTracer tracer;
  final PreviousFiles previousFiles;

  final SdistEvidence sdist;
  private final Set<String> unreadableModules;
  private final boolean isRepositoryConfirmed;
  private final Map<String, VerificationFinding> startupFiles;

  /// @param unreadableModules the installed paths of the changed modules that the `Tripwire`, which
  ///   scans for dangerous behavior, could not read
  UpdateEvidence(
      PackageUpdate update,
      FileTracer tracer,
      PreviousRelease previous,
      Set<String> unreadableModules,
      boolean isRepositoryConfirmed) {
    this.update = update;
    this.previous = previous;
    this.source = tracer.source;
    this.tracer = tracer;
    this.previousFiles = new PreviousFiles(tracer, previous, old -> old.trace(source.hasCommit()));

    this.sdist = new SdistEvidence(update, tracer, previous);
    this.unreadableModules = unreadableModules;
    this.isRepositoryConfirmed = isRepositoryConfirmed;
    this.startupFiles = findNewStartupFiles();
  }

  List<Observation> describeFiles() {
    return tracer.listPaths().stream().map(this::describe).toList();
  }

  /// Collects the facts on one file, for `Gate.decideRelease`. The trace gives `DIFFERS` if neither
  /// the commit nor a rule explains the file. Only a fact about the old release can excuse that.
  private Observation describe(String path) {
    FileTracer.Trace trace = tracer.trace(path);
    if (trace.fact() == Fact.DIFFERS && tracer.isBuilt && isMachineCode(path)) {
      // asaman compiled this binary itself, so it cannot be in the commit. [SdistEvidence] checks
      // the compiler's input files instead.
      trace = new FileTracer.Trace(Fact.BUILT_FROM_COMMIT);
    }
    Optional<VerificationFinding> newValue =
        trace.fact() == Fact.MEETS_RULE ? findNewValue(path) : Optional.empty();
    boolean isDocument = trace.finding().filter(FileTracer::isMetadataDocument).isPresent();
    if (newValue.isPresent() || isDocument) {
      // What asaman's own build writes is explained as long as the build's inputs are.
      trace =
          tracer.isBuilt
                  && !sdist.hasReportedDifferences()
                  && (isDocument || tracer.findOriginal(path).isEmpty())
              ? new FileTracer.Trace(Fact.BUILT_FROM_COMMIT)
              : newValue.map(FileTracer.Trace::ofDifference).orElse(trace);
    }
    Set<Fact> facts = EnumSet.of(trace.fact());
    Fact.IS_BUILD_OUTPUT.addIf(newValue.isPresent() || isDocument, facts);
    Fact.UNCONFIRMED_REPOSITORY.addIf(!isRepositoryConfirmed, facts);
    Fact.UNREADABLE_MODULE.addIf(
        tracer.findInstalledPath(path).filter(unreadableModules::contains).isPresent(), facts);
    Fact.NEW_STARTUP_FILE.addIf(startupFiles.containsKey(path), facts);
    Fact.PATCHED.addIf(isPatched(path), facts);
    trace.finding().ifPresent(finding -> describeDifference(finding, facts));
    return new Observation(
        tracer.archive.fileName(),
        path,
        facts,
        trace.rule(),
        Optional.ofNullable(startupFiles.get(path))
            .or(() -> newValue)
            .or(() -> tracer.trace(path).finding().map(finding -> toReported(finding, facts))),
        Optional.empty());
  }

  /// Returns a finding if a file that a rule explains has a value which neither the commit nor the
  /// old release has.
  private Optional<VerificationFinding> findNewValue(String path) {
    return tracer.listFilledLines(path).stream()
        .filter(line -> !previousFiles.hasLine(path, line))
        .findFirst()
        .map(line ->
            FindingCollector.attachFingerprint(
                VerificationFinding.of(FindingType.CHANGED_SINCE_COMMIT, path)
                    .withMessageDetail(
                        new VerificationFindingDetail.AddedLine(
                            FindingCollector.sanitizeDetail(line))),
                tracer.archive.files(),
                tracer.findInstalledPath(path).orElse(path),
                Optional.empty()));
  }

  private void describeDifference(VerificationFinding finding, Set<Fact> facts) {
    String path = finding.path();
    boolean isBinary = tracer.isUncommittedBinary(finding);
    // Skip the slow comparison with the old release's commit for a binary that has changed.
    if (!isBinary
        || !FileTracer.isAboutContent(finding)
        || tracer
            .findInstalledPath(path)
            .filter(own -> previous.hasSameFile(tracer.installed, own))
            .isPresent()) {
      facts.addAll(previousFiles.describe(finding));
    }
    Fact.IS_BUILD_OUTPUT.addIf(
        !tracer.archive.isWheel() && SdistEvidence.isGeneratedInput(finding, facts), facts);
    Fact.MACHINE_CODE.addIf(isBinary && FileTracer.isAboutContent(finding), facts);
    Fact.HAD_MACHINE_CODE.addIf(isBinary && previous.hadMachineCode(source.hasCommit()), facts);
    // mypyc and Cython compile `a.py` to an extension module `a.so`, so an expected extension
    // module may shadow its source.
    Fact.HIDES_MODULE.addIf(
        tracer.hidesModule(path) && !(isBinary && isKnownExtension(finding)), facts);
    Fact.IN_UNREAD_SUBMODULE.addIf(sdist.mayBeFromUnreadSubmodule(path), facts);
  }

  private boolean isMachineCode(String path) {
    return tracer.archive.files().hasFile(path) && tracer.archive.files().isMachineCode(path);
  }

  /// Whether the build settings declare the binary, or the old wheel had one for that module.
  private boolean isKnownExtension(VerificationFinding finding) {
    Optional<String> module =
        tracer.findInstalledPath(finding.path()).flatMap(ArchiveMemberPaths::toModulePath);
    return finding.type() == FindingType.NOT_CHECKED
        || previous.installedFiles().stream()
            .anyMatch(old ->
                old.paths().subSet(module.orElseThrow(), module.orElseThrow() + "0").stream()
                    .anyMatch(path ->
                        ArchiveMemberPaths.toModulePath(path).equals(module)
                            && old.isMachineCode(path)));
  }

  /// Whether the file results from the user's patch, and the unpatched file matches the commit.
  private boolean isPatched(String path) {
    Map<String, String> patchedFiles = update.build().patchedFiles();
    return !patchedFiles.isEmpty()
        && tracer
            .findInstalledPath(path)
            .flatMap(installed ->
                source.paths().flatMap(paths -> paths.findAmong(patchedFiles.keySet(), installed)))
            .filter(original ->
                tracer.archive.files().fingerprint(path).sha256().equals(patchedFiles.get(original))
                    && !source.sdist().orElseThrow().findDifferences().containsKey(original))
            .isPresent();
  }

  /// Returns a finding for each file that runs at Python startup and that the old release lacked.
  /// Compares by content, because setuptools puts the version into the names of some `.pth` files.
  private Map<String, VerificationFinding> findNewStartupFiles() {
    Map<String, VerificationFinding> findings = new HashMap<>();
    RiskyWheelCapabilities.findStartupFiles(tracer.archive.files())
        .forEach((path, ability) -> {
          if (previous.openWheel().stream()
              .noneMatch(old ->
                  RiskyWheelCapabilities.findStartupFiles(old.files()).containsValue(ability))) {
            findings.put(path, ability.toFinding(update.release(), path));
          }
        });
    return findings;
  }

  /// Returns the finding in the form that a report shows, and that the user can accept in
  /// `asaman-accepted.toml`.
  private VerificationFinding toReported(VerificationFinding finding, Set<Fact> facts) {
    String path = tracer.findInstalledPath(finding.path()).orElse("");
    if (finding.type() == FindingType.NOT_CHECKED
        && facts.contains(Fact.MACHINE_CODE)
        && Collections.disjoint(facts, Set.of(Fact.HAD_MACHINE_CODE, Fact.HIDES_MODULE))) {
      return finding.withMessageDetail(
          new VerificationFindingDetail.Remark("it is the package's first machine code"));
    }
    if (finding.type() == FindingType.NOT_CHECKED
        && WheelDeclarations.isDeclarationFile(tracer.archive, path)) {
      // If a build script computes the requirements or entry points, the finding does not name
      // them. Add those that the old release lacked.
      return finding
          .withType(FindingType.NOT_DECLARED_IN_COMMIT)
          .withMessageDetail(
              new VerificationFindingDetail.ChangedDeclaration(
                  FindingCollector.sanitizeDetail(
                      String.join(", ", previousFiles.findNewDeclarations(path)))));
    }
    // Report a file that was copied from the sdist under its sdist path, so that a finding which
    // the user accepted for `asaman verify --repository` is accepted here too.
    return sdist.findFindingOfOriginal(finding.path()).orElse(finding.escalateMinor());
  }
}
