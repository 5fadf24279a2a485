package org.asaman.proof.check.update;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.source.patch.AuxiliaryFiles;
import org.asaman.formats.wheel.FileKind;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.result.FindingFingerprint;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.VerificationFinding;

/// Compares the files that differ from their source with those of the old release: a wheel with the
/// old wheel, and an sdist with the old sdist.
final class PreviousFiles {
  private final FileTracer current;
  private final PreviousRelease previous;
  private final Supplier<Optional<FileTracer>> old;
  private final Supplier<Boolean> hasSameCompilerInputs = new Lazy<>(this::compareCompilerInputs);
  private final Supplier<Set<String>> oldOmissions = new Lazy<>(this::listOldOmissions);
  private Optional<GeneratedData> generatedData = Optional.empty();

  /// @param old supplies empty if the old archive is gone, or was never checked
  PreviousFiles(FileTracer current, PreviousRelease previous, Supplier<Optional<FileTracer>> old) {
    this.current = current;
    this.previous = previous;
    this.old = new Lazy<>(old);
  }

  Optional<FileTracer> old() {
    return old.get();
  }

  /// Returns the facts on how a differing file relates to the old release.
  Set<Fact> describe(VerificationFinding finding) {
    Set<Fact> facts = EnumSet.noneOf(Fact.class);
    if (equalsOld(finding)) {
      facts.add(Fact.EQUALS_OLD);
      if (!hasSourceChanged(finding)) {
        return facts;
      }
      facts.add(Fact.SOURCE_CHANGED);
    }
    String path = current.findInstalledPath(finding.path()).orElse(null);
    // An uploader can make an old file look generated, by uploading it late or deleting its sdist.
    if (path == null
        || old().isEmpty()
        || !FileTracer.isAboutContent(finding)
        || !previous.isSettled()
        || !previous.hasSource()) {
      return facts;
    }
    if (wasGenerated(path)) {
      facts.add(Fact.WAS_GENERATED);
      if (GeneratedData.canDoNothingNew(current.installed, old().orElseThrow().installed, path)) {
        facts.add(Fact.CAN_DO_NOTHING_NEW);
        return facts;
      }
    }
    if (!finding.existsInReference() && generatedData().covers(current.installed, path)) {
      facts.add(Fact.LIKE_GENERATED_FILES);
    }
    return facts;
  }

  boolean isUnchanged(VerificationFinding finding) {
    return equalsOld(finding) && !hasSourceChanged(finding);
  }

  private boolean equalsOld(VerificationFinding finding) {
    if (!current.archive.files().hasFile(finding.path())) {
      // A missing file is not a loss in a package's first release.
      String missingPath = toStablePath(current, finding);
      return previous.version().isEmpty()
          || oldOmissions.get().contains(missingPath)
          // Nor is a newly committed test, or a new file of a package with only stubs: no code
          // reads it.
          || ((AuxiliaryFiles.isInAuxiliaryDirectory(missingPath)
                  || current.installed.paths().stream().noneMatch(file -> file.endsWith(".py")))
              && old().filter(files -> !files.installed.hasFile(missingPath)).isPresent());
    }
    String path = current.findInstalledPath(finding.path()).orElse("");
    if (WheelDeclarations.isDeclarationFile(current.archive, path)) {
      return findNewDeclarations(path).isEmpty();
    }
    FileTree before =
        old().map(files -> files.installed).filter(files -> files.hasFile(path)).orElse(null);
    FileTree after = current.installed;
    return before != null
        && previous.isSettled()
        && (before.fingerprint(path).equalsIgnoringLineEndings(after.fingerprint(path))
            || (before.fingerprint(path).isText()
                && before
                    .readBytes(path)
                    .flatMap(content ->
                        after
                            .readBytes(path)
                            .filter(newContent ->
                                current.source.stamps().explains(content, newContent)))
                    .isPresent()));
  }

  /// Returns the installed path of a file, or else the path that stays the same between releases.
  private static String toStablePath(FileTracer files, VerificationFinding finding) {
    return files
        .findInstalledPath(finding.path())
        .or(() -> finding.fingerprint().map(FindingFingerprint::path))
        .orElse(finding.path());
  }

  /// Returns the files that the old release lacked, although its commit or sdist had them.
  private Set<String> listOldOmissions() {
    return old().stream()
        .flatMap(before ->
            before.findDifferences().values().stream()
                .filter(finding -> !before.archive.files().hasFile(finding.path()))
                .map(finding -> toStablePath(before, finding)))
        .collect(Collectors.toSet());
  }

  /// Returns the requirements or entry points that the old release lacked.
  List<String> findNewDeclarations(String path) {
    Map<Object, String> declarations =
        new LinkedHashMap<>(WheelDeclarations.read(current.installed, path));
    old()
        .ifPresent(files ->
            declarations
                .keySet()
                .removeAll(WheelDeclarations.read(files.installed, path).keySet()));
    return List.copyOf(declarations.values());
  }

  /// Whether the old release's file may be out of date, so that keeping it could undo a fix.
  private boolean hasSourceChanged(VerificationFinding finding) {
    String path = toStablePath(current, finding);
    if (WheelDeclarations.isDeclarationFile(current.archive, path)
        ? finding.type() == FindingType.NOT_CHECKED
        : !finding.existsInPublished()) {
      // No source file can be compared for a declaration of a build script, or for an omitted file.
      return false;
    }
    FileTracer before = old().orElse(null);
    if (before == null) {
      return previous.version().isPresent();
    }
    if (current.archive.isWheel()
        && current.installed.hasFile(path)
        && current.installed.isMachineCode(path)
        && !hasSameCompilerInputs.get()) {
      return true;
    }
    if (current.source.hasCommit() && !before.source.hasCommit()) {
      // An uploader can hide the old commit by deleting the old release.
      return finding.existsInReference() || !previous.hasSource();
    }
    VerificationFinding oldFinding =
        before
            .findDifferences()
            .get(before.installed.originalPaths().getOrDefault(path, finding.path()));
    // If the finding has no file, as for the settings of another project, compare its reason's
    // hash.
    Function<FindingFingerprint, String> key =
        current.archive.files().hasFile(finding.path())
            ? FindingFingerprint::source
            : FindingFingerprint::sha256;
    return oldFinding == null
        || oldFinding.type() != finding.type()
        || !oldFinding.fingerprint().map(key).equals(finding.fingerprint().map(key));
  }

  private boolean compareCompilerInputs() {
    Function<FileTracer, Optional<List<?>>> inputs =
        tracer ->
            tracer
                .source
                .sdist()
                .map(sdist ->
                    sdist.installed.paths().stream()
                        .filter(SdistBuildInputs::isSourceOrSettings)
                        .map(sdist.installed::fingerprint)
                        .toList());
    return old()
        .flatMap(inputs)
        .filter(before -> inputs.apply(current).equals(Optional.of(before)))
        .isPresent();
  }

  /// Whether the old release's file was generated. In a wheel that asaman has built, only copies of
  /// the sdist's files count, because the build itself explains the others.
  private boolean wasGenerated(String path) {
    FileTracer before = old().orElseThrow();
    String member = before.installed.originalPaths().get(path);
    return member != null
        && before
            .trace(member)
            .finding()
            .filter(FileTracer::isAboutContent)
            // A file that is never loaded sets no precedent, because any uploader could have added
            // it.
            .filter(finding ->
                !before.isNeverLoaded(finding)
                    || (!before.archive.isWheel() && FileKind.of(path) != FileKind.MODULE))
            .isPresent()
        && (!before.isBuilt || before.findOriginal(member).isPresent());
  }

  private GeneratedData generatedData() {
    if (generatedData.isEmpty()) {
      FileTracer before = old().orElseThrow();
      generatedData =
          Optional.of(
              GeneratedData.of(
                  before.installed,
                  before.findDifferences().values().stream()
                      .filter(finding -> !finding.existsInReference())
                      .flatMap(finding -> before.findInstalledPath(finding.path()).stream())
                      .filter(this::wasGenerated)));
    }
    return generatedData.orElseThrow();
  }

  /// Builds the old release's source. A file that the build reproduces no longer counts as
  /// generated.
  void buildOldSource() throws InterruptedException {
    FileTracer before = old().orElseThrow();
    if (before.archive.isWheel()
        && before.source.sdist().isPresent()
        && before.source.hasCommit()) {
      before.source.sdist().orElseThrow().buildSource();
    }
    if (!before.isBuilt
        && before.installed.paths().stream().noneMatch(before.installed::isMachineCode)) {
      before.buildSource();
    }
    generatedData = Optional.empty();
  }
}
