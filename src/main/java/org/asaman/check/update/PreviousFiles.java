package org.asaman.check.update;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.check.compare.diff.TextLineComparer;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult.ProblemReason;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.concurrent.Lazy;

/// Compares each file that differs from its source with the same file in the old release. A wheel
/// is compared with the old wheel, and an sdist with the old sdist.
final class PreviousFiles {
  /// A release job that changes no more lines of a committed file has stamped it, and has not
  /// generated it. A replaced line counts twice.
  private static final int MAX_STAMPED_LINES = 10;

  /// Matches what varies between two stamps: a version number, a date or a commit ID.
  private static final Pattern NUMBER_PATTERN = Pattern.compile("[a-f]*+\\d[\\w.+-]*+");

  private final FileTracer current;
  private final PreviousRelease previous;
  private final Supplier<Optional<FileTracer>> old;
  private final Supplier<Optional<FileTracer>> beforeOld;
  private final Supplier<Boolean> hasSameCompilerInputs = new Lazy<>(this::compareCompilerInputs);
  private final Supplier<Set<String>> oldOmissions = new Lazy<>(this::listOldOmissions);
  private Optional<GeneratedData> generatedData = Optional.empty();

  /// @param tracerOf returns the wheel or sdist of an earlier release; empty if it was deleted from
  ///   the index, or was never checked
  PreviousFiles(
      FileTracer current,
      PreviousRelease previous,
      Function<PreviousRelease, Optional<FileTracer>> tracerOf) {
    this.current = current;
    this.previous = previous;
    this.old =
        new Lazy<>(() ->
            Optional.of(previous)
                .filter(_ -> previous.isSettled() && !previous.isStopped())
                .flatMap(tracerOf));
    this.beforeOld = new Lazy<>(() -> previous.findEarlier().flatMap(tracerOf));
  }

  /// Returns the old wheel or sdist. Returns empty if the update can inherit nothing, because that
  /// file is gone, or the update's uploader may have forged it.
  Optional<FileTracer> old() {
    return old.get();
  }

  /// Returns the facts on how a differing file relates to the old release.
  Set<Fact> describe(VerificationFinding finding) {
    Set<Fact> facts = EnumSet.noneOf(Fact.class);
    if (FileTracer.isMetadataDocument(finding) && hadDocument(finding)) {
      return EnumSet.of(Fact.EQUALS_OLD);
    }
    if (equalsOld(finding)) {
      facts.add(Fact.EQUALS_OLD);
      if (!hasSourceChanged(finding)) {
        return facts;
      }
      facts.add(Fact.SOURCE_CHANGED);
    }
    String path = current.findInstalledPath(finding.path()).orElse(null);
    // By deleting the old sdist, an uploader could make an old file look generated.
    if (path == null
        || old().isEmpty()
        || !FileTracer.isAboutContent(finding)
        || !previous.hasSource()) {
      return facts;
    }
    if (findOldGenerated(path).filter(oldFinding -> allowsEdits(oldFinding, finding)).isPresent()) {
      facts.add(Fact.WAS_GENERATED);
      if (FileTracer.isMetadataDocument(finding)
          || GeneratedData.canDoNothingNew(
              current.installed, old().orElseThrow().installed, path)) {
        facts.add(Fact.CAN_DO_NOTHING_NEW);
        return facts;
      }
    }
    if (!finding.existsInReference() && generatedData().covers(current.installed, path)) {
      facts.add(Fact.LIKE_GENERATED_FILES);
    }
    return facts;
  }

  /// Whether the old release had this line in the same file, apart from its version.
  boolean hasLine(String path, String line) {
    String installedPath = current.findInstalledPath(path).orElse(path);
    return old().flatMap(before -> before.installed.readBytes(installedPath)).stream()
        .flatMap(content -> FileContentClassifier.decodeLatin1WithLf(content).lines())
        .anyMatch(oldLine ->
            oldLine.equals(line)
                || oldLine
                    .replace(
                        previous.version().orElseThrow().toString(),
                        current.source.release().version().toString())
                    .equals(line));
  }

  boolean isUnchanged(VerificationFinding finding) {
    return equalsOld(finding) && !hasSourceChanged(finding);
  }

  /// Whether the old release had the same document, wherever its build backend put it.
  private boolean hadDocument(VerificationFinding finding) {
    FileContentFingerprint content = current.archive.files().fingerprint(finding.path());
    return old().stream()
        .map(before -> before.installed)
        .anyMatch(before ->
            before.pathsUnder(InstalledLayout.DIST_INFO).stream()
                .map(before::fingerprint)
                .anyMatch(content::equalsIgnoringLineEndings));
  }

  private boolean equalsOld(VerificationFinding finding) {
    FileTree before = old().map(files -> files.installed).orElse(null);
    if (before == null) {
      return false;
    }
    if (!current.archive.files().hasFile(finding.path())) {
      // The archive omits a file of its source. Accept that if the old release omitted it too.
      String missingPath = toStablePath(current, finding);
      return oldOmissions.get().contains(missingPath)
          // Also accept a new file if the old release omitted its whole directory, or if the
          // package has no `.py` file that could miss it.
          || ((wasDirectoryOmitted(missingPath, before)
                  || current.installed.paths().stream().noneMatch(file -> file.endsWith(".py")))
              && !before.hasFile(missingPath));
    }
    String path = current.findInstalledPath(finding.path()).orElse("");
    if (WheelDeclarations.isDeclarationFile(current.archive, path)) {
      return findNewDeclarations(path).isEmpty();
    }
    if (finding.type() == FindingType.EXECUTABLE_BIT) {
      return before.hasFile(path) && before.isExecutable(path);
    }
    FileTree after = current.installed;
    return before.hasFile(path)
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

  private boolean wasDirectoryOmitted(String path, FileTree before) {
    return ArchiveMemberPaths.ancestorDirectories(path).stream()
        .filter(directory ->
            !directory.isEmpty()
                && !before.hasDirectory(directory)
                && !current.installed.hasDirectory(directory))
        .anyMatch(directory ->
            oldOmissions.get().stream().anyMatch(omitted -> omitted.startsWith(directory)));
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
        : !finding.existsInPublished() || finding.type() == FindingType.EXECUTABLE_BIT) {
      // There is no content to compare: the file is omitted, differs only in its mode, or holds
      // requirements or entry points that a build script computes.
      return false;
    }
    FileTracer before = old().orElseThrow();
    if (PublishedBytecode.findModule(path)
        .filter(module ->
            !current.installed.hasSameFile(before.installed, module)
                && current.installed.hasFile(module))
        .isPresent()) {
      return true;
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

  /// Returns how the old release's file differed from its commit, if its release process generated
  /// it.
  ///
  /// If only the closest commit was found, the real one may have vanished with its branch, so that
  /// committed files look generated. The release before must then have generated the file too.
  private Optional<VerificationFinding> findOldGenerated(String path) {
    FileTracer before = old().orElseThrow();
    boolean mayLackItsCommit =
        before
            .source
            .commit()
            .filter(commit ->
                commit.has(ProblemReason.NO_COMMIT) && !commit.has(ProblemReason.GENERATED))
            .isPresent();
    return findGenerated(before, path)
        .filter(_ ->
            !mayLackItsCommit
                || beforeOld.get().flatMap(files -> findGenerated(files, path)).isPresent());
  }

  /// Returns the unexplained difference of the file at an installed path. If asaman built the
  /// wheel, only files copied from the sdist have one, because the build produced all the others.
  private static Optional<VerificationFinding> findGenerated(FileTracer files, String path) {
    return Optional.ofNullable(files.installed.originalPaths().get(path))
        .filter(member -> !files.isBuilt || files.findOriginal(member).isPresent())
        .flatMap(member -> files.trace(member).finding())
        .filter(FileTracer::isAboutContent);
  }

  /// Whether the old release's difference excuses the new one. If the old release only stamped a
  /// few lines of a committed file, the update may make only the same edits, with other numbers.
  private static boolean allowsEdits(VerificationFinding oldFinding, VerificationFinding finding) {
    List<String> oldEdits = listEdits(oldFinding);
    List<String> edits = listEdits(finding);
    // A finding shortens a long line or hunk, whose rest could then change unseen.
    boolean isComplete =
        !edits.isEmpty()
            && edits.stream().noneMatch(line -> line.contains("…"))
            && finding.differences().stream().noneMatch(TextLineComparer::isTruncated);
    return oldEdits.isEmpty()
        || oldEdits.size() > MAX_STAMPED_LINES
        || (isComplete && edits.size() <= oldEdits.size() && oldEdits.containsAll(edits));
  }

  /// Returns the changed lines of a committed text file, without their numbers.
  private static List<String> listEdits(VerificationFinding finding) {
    return VerificationFinding.toDiffLines(
            finding.differences().stream()
                .filter(difference -> difference.kind() == ArchiveDifference.Kind.TEXT)
                .toList())
        .stream()
        .filter(line -> !line.startsWith(" ") && !line.startsWith("@@"))
        .map(line -> NUMBER_PATTERN.matcher(line).replaceAll("0"))
        .toList();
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
                      .filter(path -> findOldGenerated(path).isPresent())));
    }
    return generatedData.orElseThrow();
  }

  /// Builds the old release's source. An old file that the build reproduces is then explained, so
  /// it does not count as generated.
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
