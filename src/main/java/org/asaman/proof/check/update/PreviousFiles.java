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
import org.asaman.proof.result.Fact;
import org.asaman.proof.result.FindingFingerprint;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.VerificationFinding;

/// Compares each file that differs from its source with the same file in the old release. A wheel
/// is compared with the old wheel, and an sdist with the old sdist.
final class PreviousFiles {
  private final FileTracer current;
  private final PreviousRelease previous;
  private final Supplier<Optional<FileTracer>> old;
  private final Supplier<Boolean> hasSameCompilerInputs = new Lazy<>(this::compareCompilerInputs);
  private final Supplier<Set<String>> oldOmissions = new Lazy<>(this::listOldOmissions);
  private Optional<GeneratedData> generatedData = Optional.empty();

  /// @param old supplies the old wheel or sdist; empty if it was deleted from the index, or was
  ///   never checked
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
    // Treat a file as generated only if the old release is trustworthy. An uploader could make an
    // old file look generated, by adding it to the old release shortly before the update, or by
    // deleting the old sdist.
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
      // The archive omits a file of its source. Accept that if there is no old release, or the old
      // release omitted the file too.
      String missingPath = toStablePath(current, finding);
      return previous.version().isEmpty()
          || oldOmissions.get().contains(missingPath)
          // Also accept it if the old release lacked the file and no code can read it: it is in a
          // directory such as `tests/`, or the package has no `.py` file.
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

  /// Returns a path that identifies the finding's file in any release, such as
  /// `.dist-info/METADATA` for `demo-1.0.dist-info/METADATA`.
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

  /// Whether the file's source has changed since the old release, or may have. Shipping the old
  /// file again could then undo a fix.
  private boolean hasSourceChanged(VerificationFinding finding) {
    String path = toStablePath(current, finding);
    if (WheelDeclarations.isDeclarationFile(current.archive, path)
        ? finding.type() == FindingType.NOT_CHECKED
        : !finding.existsInPublished()) {
      // There is no source file to compare: the file is omitted, or it holds requirements or entry
      // points that a build script computes.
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
      // Without the old commit, assume a change if the file is committed. Also assume one if the
      // old release was deleted, as an uploader can do to hide that commit.
      return finding.existsInReference() || !previous.hasSource();
    }
    VerificationFinding oldFinding =
        before
            .findDifferences()
            .get(before.installed.originalPaths().getOrDefault(path, finding.path()));
    // A finding that is not about a file, such as "the commit is another project", has no source
    // file to hash. Compare the hash of the finding's reason instead.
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

  /// Whether the old release's file also differed from its commit without explanation. If asaman
  /// built the old wheel, this applies only to files copied from the sdist, because the build
  /// produced all the others.
  private boolean wasGenerated(String path) {
    FileTracer before = old().orElseThrow();
    String member = before.installed.originalPaths().get(path);
    return member != null
        && before
            .trace(member)
            .finding()
            .filter(FileTracer::isAboutContent)
            // Ignore a file that no code loads. It passed without review, so an uploader could have
            // planted it to make a later file look generated.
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

  /// Builds the old release's source. An old file that the build reproduces is then explained, so
  /// [#wasGenerated] returns false for it.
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
