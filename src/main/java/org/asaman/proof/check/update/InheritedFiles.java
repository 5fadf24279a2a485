package org.asaman.proof.check.update;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.source.sdist.SdistReader;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.proof.compare.filetree.FileContentClassifier;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.proof.result.VerificationFinding;

/// Decides whether the previous release already had a difference from the commit.
final class InheritedFiles {
  private final PackageUpdate update;
  private final PreviousRelease previous;
  private final UpdateCheck.Resources resources;
  private final Supplier<SourceTree> oldSource = new Lazy<>(this::readOldSource);
  private final Supplier<Optional<FileTreeWithRenamedPaths>> oldWheel;
  private final Supplier<Optional<ComparisonResult>> oldWheelDifferences =
      Lazy.ofInterruptible(this::compareOldWheel);
  private final Supplier<Set<String>> oldCompiledModules = new Lazy<>(this::findOldCompiledModules);

  InheritedFiles(PackageUpdate update, PreviousRelease previous, UpdateCheck.Resources resources) {
    this.update = update;
    this.previous = previous;
    this.resources = resources;
    this.oldWheel = new Lazy<>(previous::installedFiles);
  }

  /// Returns the files of the previous sdist, or no files if it is gone.
  SourceTree oldSource() {
    return oldSource.get();
  }

  private SourceTree readOldSource() {
    return previous
        .findSource()
        .filter(file -> !file.isWheel())
        .map(file ->
            SdistReader.read(
                file.filename(),
                file.filename(),
                resources.fetcher().findOrDownload(update.name().name(), file),
                resources.store()))
        .orElseGet(() -> new SourceTree(new TreeMap<>()));
  }

  Optional<FileTreeWithRenamedPaths> oldWheel() {
    return oldWheel.get();
  }

  Optional<ComparisonResult> oldSourceDifferences() {
    return previous.compareWithCommit().flatMap(CommitComparison::differences);
  }

  private Optional<ComparisonResult> compareOldWheel() throws InterruptedException {
    return oldSourceDifferences().isEmpty()
        ? Optional.empty()
        : previous
            .compareWithCommit()
            .orElseThrow()
            .compare(previous.openWheel().orElseThrow(), List.of(), resources.config());
  }

  /// Whether the previous wheel has the same file at this installed path, apart from the version
  /// number. A file does not count if it matched the previous commit and the new commit changes it,
  /// because the upload may be undoing a fix.
  boolean hasInstalledFile(FileTree installed, String path, VerificationFinding finding) {
    FileTreeWithRenamedPaths old = oldWheel().filter(files -> files.hasFile(path)).orElse(null);
    if (old == null) {
      return false;
    }
    if (!old.fingerprint(path).equalsIgnoringLineEndings(installed.fingerprint(path))) {
      return old.fingerprint(path).isText()
          && differsOnlyInVersion(old.readBytes(path), installed.readBytes(path));
    }
    return !finding.isModifiedFile() || mayHaveDifferedBefore(old.originalPath(path));
  }

  /// Returns false if the previous release was deleted, because an uploader can cause that.
  private boolean mayHaveDifferedBefore(String pathInWheel) {
    return previous.findSource().isPresent()
        && oldWheelDifferences.get().stream()
            .allMatch(old -> old.unexplainedFiles().findings().containsKey(pathInWheel));
  }

  /// Like [#hasInstalledFile], but for the sdists, and without the exception for version numbers.
  boolean hasSourceFile(FileTree sdist, VerificationFinding finding) {
    String path = finding.path();
    return sdist.hasFile(path)
        && oldSource()
            .findFile(path)
            .map(Digest::hash)
            .equals(Optional.of(sdist.fingerprint(path).sha256()))
        && (!finding.isModifiedFile()
            || oldSourceDifferences().stream()
                .noneMatch(old -> old.explainedPaths().contains(path)));
  }

  /// Whether the previous sdist has this file with its own version number.
  boolean hasVersionFile(FileTree sdist, String path) {
    return differsOnlyInVersion(
        oldSource()
            .findFile(path)
            .filter(digest -> digest.size() <= FileTree.MAX_CONTENT_BYTES)
            .map(resources.store()::read),
        sdist.readBytes(path));
  }

  /// Whether the previous sdist also left out this file of its commit.
  boolean hasOmission(String path) {
    return !oldSource().entries().isEmpty()
        && oldSourceDifferences().stream()
            .anyMatch(old -> old.unexplainedFiles().omittedPaths().contains(path));
  }

  /// Whether the previous sdist had a file at this path that its commit lacked.
  boolean hasGeneratedSource(String path) {
    return oldSource().findFile(path).isPresent()
        && oldSourceDifferences()
            .map(old -> old.unexplainedFiles().findings().get(path))
            .filter(finding -> !finding.existsInReference())
            .isPresent();
  }

  /// Whether the previous wheel had uncommitted machine code for the same module or library.
  boolean hasCompiledModule(String installedPath) {
    return oldCompiledModules.get().contains(toModuleName(installedPath));
  }

  private Set<String> findOldCompiledModules() {
    return oldWheel().stream()
        .flatMap(old ->
            findOldWheelFindings().entrySet().stream()
                .filter(file ->
                    !file.getValue().existsInReference() && old.isMachineCode(file.getKey())))
        .map(file -> toModuleName(file.getKey()))
        .collect(Collectors.toSet());
  }

  /// Removes what changes between releases: the ABI tag, and the hash in mypyc's library name.
  private static String toModuleName(String path) {
    return ArchiveMemberPaths.parentDirectory(path)
        + ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(path))
            .replaceFirst("^[0-9a-f]+(?=__mypyc$)", "");
  }

  /// Returns how the previous wheel differs from its commit, by installed path.
  Map<String, VerificationFinding> findOldWheelFindings() {
    Map<String, VerificationFinding> findings = new HashMap<>();
    oldWheel()
        .ifPresent(old ->
            oldWheelDifferences
                .get()
                .map(differences -> differences.unexplainedFiles().findings())
                .ifPresent(byMember ->
                    old.originalPaths()
                        .forEach((path, member) ->
                            findings.compute(path, (_, _) -> byMember.get(member)))));
    return findings;
  }

  private boolean differsOnlyInVersion(Optional<byte[]> oldContent, Optional<byte[]> newContent) {
    Optional<String> newText = newContent.map(FileContentClassifier::decodeLatin1WithLf);
    return oldContent
        .map(FileContentClassifier::decodeLatin1WithLf)
        .filter(text -> text.indexOf(0) < 0 && !newText.equals(Optional.of(text)))
        .map(text ->
            text.replace(
                previous.version().orElseThrow().toString(), update.release().version().toString()))
        .filter(text -> newText.equals(Optional.of(text)))
        .isPresent();
  }
}
