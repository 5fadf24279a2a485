package org.asaman.proof.check.update;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.source.git.GitRefs;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.repository.ReleaseGitTagMatcher;
import org.asaman.proof.check.repository.RepositoryClaims;
import org.asaman.proof.check.tripwire.Tripwire;
import org.asaman.proof.compare.diff.ChangedLineCount;
import org.asaman.proof.compare.diff.TextLineComparer;
import org.asaman.proof.compare.filetree.FileContentClassifier;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.proof.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.proof.compare.filetree.WheelFileTree;
import org.asaman.proof.result.ArchiveDifference;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.GitRepositoryCheckResult.SourceRevision;
import org.asaman.proof.result.UpdateDescription;
import org.asaman.proof.result.UpdateRemark;
import org.asaman.proof.result.UpdateRemark.Kind;
import org.asaman.proof.result.VerificationFinding;
import org.jspecify.annotations.Nullable;

/// Works out what an update changes, for its row in a report. It builds nothing.
///
/// @param files the update's wheel, or its sdist if the update has no wheel
record UpdateDescriber(
    PackageUpdate update,
    SdistOrWheelWithGitBlobIds files,
    Tripwire tripwire,
    PreviousRelease previous,
    UpdateCheck.Resources resources) {
  private static final int MAX_DIFFS = 50;

  /// Never fails: if an old file cannot be read, the row only says less.
  ///
  /// @param changes the update's findings, and the commit that it was compared with
  UpdateDescription describe(GitRepositoryCheckResult changes, CommitComparison comparison) {
    return ExceptionTranslator.tryGet(() -> compare(changes, comparison))
        .orElse(UpdateDescription.ofUnread(isNewPackage()));
  }

  private UpdateDescription compare(GitRepositoryCheckResult changes, CommitComparison comparison) {
    // The closest commit of a generated release is not its source, so a link would mislead.
    boolean isGenerated = comparison.has(GitRepositoryCheckResult.ProblemReason.GENERATED);
    FileTree current = files.toInstalledLayout(update.name().release());
    Optional<SdistOrWheelWithGitBlobIds> old = previous.openWheelWithoutBuild();
    Optional<FileTree> oldFiles = old.map(archive -> archive.toInstalledLayout(previousRelease()));
    List<UpdateRemark> remarks = new ArrayList<>();
    Optional<UpdateDescription.Size> size = Optional.empty();
    if (isNewPackage() || oldFiles.isPresent()) {
      FileTree baseline =
          oldFiles.filter(_ -> !isNewPackage()).orElse(select(current, _ -> Optional.empty()));
      size = Optional.of(measure(baseline, current));
      remarks.addAll(tripwire.findRemarks(baseline));
    } else if (previous.openSdist().isPresent() && !update.source().isWheel()) {
      try (SdistOrWheelWithGitBlobIds sdist = openSource()) {
        FileTree baseline = selectPackages(previous.openSdist().orElseThrow().files(), current);
        FileTree sources = selectPackages(sdist.files(), current);
        size = Optional.of(measure(baseline, sources));
        remarks.addAll(tripwire.findRemarks(baseline));
      }
    }
    if (!isNewPackage()) {
      old.filter(_ -> files.isWheel()).ifPresent(wheel -> remarks.addAll(findNewAbilities(wheel)));
      remarks.addAll(findPublishingChanges());
    }
    Optional<SourceRevision> source =
        changes.source().filter(revision -> revision.commit().isPresent() && !isNewPackage());
    Optional<GitRefs> refs =
        source
            .filter(_ -> !isGenerated)
            .flatMap(revision -> findRefs(revision, comparison.candidates()));
    refs.flatMap(known -> findNewBranch(source.orElseThrow(), known)).ifPresent(remarks::add);
    return new UpdateDescription(
        isNewPackage(),
        size,
        remarks,
        refs.flatMap(this::findPreviousCommit),
        oldFiles.map(baseline -> computeDiffs(changes, baseline, current)).orElse(Map.of()));
  }

  private boolean isNewPackage() {
    return update.history().replaced().isEmpty();
  }

  private SdistOrWheelWithGitBlobIds openSource() {
    return SdistOrWheelWithGitBlobIds.read(
        update.source().filename(),
        resources
            .store()
            .verifiedPath(
                resources.fetcher().findOrDownload(update.name().name(), update.source())),
        resources.store());
  }

  private Release previousRelease() {
    return new Release(update.name().name(), previous.version().orElseThrow());
  }

  /// Returns the files of an sdist that belong to the wheel's top-level packages and modules. They
  /// stand in for a wheel that only a build could give.
  static FileTree selectPackages(FileTree sdist, FileTree wheel) {
    return select(
        sdist,
        path ->
            Stream.of(path, path.substring(path.indexOf('/') + 1))
                .filter(copy ->
                    copy.contains("/")
                        ? wheel.hasDirectory(ArchiveMemberPaths.topLevelDirectory(copy))
                        : wheel.hasFile(copy))
                .findFirst());
  }

  private static FileTree select(FileTree files, Function<String, Optional<String>> renamer) {
    NavigableMap<String, String> originalPaths = new TreeMap<>();
    files
        .paths()
        .forEach(path -> renamer.apply(path).ifPresent(name -> originalPaths.put(name, path)));
    return new FileTreeWithRenamedPaths(files, originalPaths);
  }

  private static UpdateDescription.Size measure(FileTree old, FileTree current) {
    List<ChangedLineCount> counts =
        Stream.concat(old.paths().stream(), current.paths().stream())
            .distinct()
            .filter(path -> !path.startsWith(InstalledLayout.DIST_INFO))
            .filter(path ->
                !old.hasFile(path)
                    || !current.hasFile(path)
                    || !old.fingerprint(path).equalsIgnoringLineEndings(current.fingerprint(path)))
            .map(path -> ChangedLineCount.of(readText(old, path), readText(current, path)))
            .toList();
    return new UpdateDescription.Size(
        counts.size(),
        counts.stream().mapToLong(ChangedLineCount::added).sum(),
        counts.stream().mapToLong(ChangedLineCount::removed).sum());
  }

  /// Returns an empty string for a file that is missing, binary or too large.
  private static String readText(FileTree files, String path) {
    return files.hasFile(path) && files.fingerprint(path).isText()
        ? files.readBytes(path).map(FileContentClassifier::decodeLatin1).orElse("")
        : "";
  }

  private List<UpdateRemark> findNewAbilities(SdistOrWheelWithGitBlobIds oldWheel) {
    return RiskyWheelCapabilities.ofDeclarations(update.name(), (WheelFileTree) files.files())
        .findAddedSince(
            List.of(
                RiskyWheelCapabilities.ofDeclarations(
                    WheelName.parse(oldWheel.fileName()), (WheelFileTree) oldWheel.files())))
        .stream()
        .flatMap(entry -> toRemark(entry.getValue().reason(), entry.getKey()).stream())
        .toList();
  }

  private List<UpdateRemark> findPublishingChanges() {
    List<UpdateRemark> remarks = new ArrayList<>();
    previous
        .findSource()
        .ifPresent(old -> {
          if (update.source().isWheel() && !old.isWheel()) {
            remarks.add(
                new UpdateRemark(Kind.LOST_SDIST, previous.version().orElseThrow().toString()));
          }
          new RiskyPackageUpdateDetector(resources.fetcher())
              .findAttestationChange(update.source(), old)
              .flatMap(change -> toRemark(change.reason(), ""))
              .ifPresent(remarks::add);
        });
    return remarks;
  }

  /// Returns empty for an ability that stops the update anyway, such as a startup file.
  private static Optional<UpdateRemark> toRemark(CodedReason ability, String path) {
    List<String> fields = ability.fields().stream().map(Object::toString).toList();
    return Optional.ofNullable(
        switch (ability.code()) {
          case DEPENDENCY, URL_DEPENDENCY ->
              new UpdateRemark(Kind.DEPENDENCY, String.join(" from ", fields));
          case ENTRY_POINT ->
              new UpdateRemark(Kind.ENTRY_POINT, fields.getFirst().replaceFirst(" =.*", ""));
          case MACHINE_CODE -> new UpdateRemark(Kind.FIRST_MACHINE_CODE, path);
          case LOST_ATTESTATION -> new UpdateRemark(Kind.LOST_ATTESTATION, fields.getFirst());
          case OTHER_PUBLISHER -> new UpdateRemark(Kind.OTHER_PUBLISHER, fields.getFirst());
          default -> null;
        });
  }

  /// Reports a commit that is on neither a main branch nor the branch of the previous release.
  private Optional<UpdateRemark> findNewBranch(SourceRevision source, GitRefs refs) {
    return source
        .branch()
        .filter(
            branch -> refs.mainBranches().stream().noneMatch(main -> main.name().equals(branch)))
        .filter(_ -> !findPreviousSource().flatMap(SourceRevision::branch).equals(source.branch()))
        .map(branch -> new UpdateRemark(Kind.NEW_BRANCH, branch));
  }

  /// Prefers the previous release's tag, which needs no download of that release's sdist.
  private Optional<String> findPreviousCommit(GitRefs refs) {
    return new ReleaseGitTagMatcher(previousRelease())
        .findMatchingTags(refs.tags()).stream()
            .findFirst()
            .map(GitRefs.Ref::commit)
            .or(() -> findPreviousSource().flatMap(SourceRevision::commit));
  }

  private Optional<SourceRevision> findPreviousSource() {
    return ExceptionTranslator.tryFind(previous::compareWithCommit)
        .flatMap(comparison -> comparison.result().source());
  }

  private Optional<GitRefs> findRefs(SourceRevision source, RepositoryClaims repositories) {
    return repositories.remotes().stream()
        .filter(remote -> remote.toString().equals(source.repositoryUrl()))
        .findFirst()
        .flatMap(resources.repositories().get()::findRefs);
  }

  /// Compares the files that the commit lacks with their previous versions. A finding about a file
  /// that the commit has already shows the lines that the upload changed.
  private static Map<String, List<ArchiveDifference>> computeDiffs(
      GitRepositoryCheckResult changes, FileTree old, FileTree current) {
    Map<String, List<ArchiveDifference>> diffs = new HashMap<>();
    changes.blockingFindings().stream()
        .filter(finding -> finding.existsInPublished() && !finding.existsInReference())
        .map(VerificationFinding::path)
        .limit(MAX_DIFFS)
        .forEach(path ->
            // A finding may have the file's path in the sdist, such as `src/demo/a.py`.
            Stream.iterate(path, Objects::nonNull, UpdateDescriber::dropFirstDirectory)
                .filter(current::hasFile)
                .findFirst()
                .flatMap(copy ->
                    current
                        .readBytes(copy)
                        .flatMap(content ->
                            old.readBytes(copy)
                                .map(oldContent ->
                                    TextLineComparer.compareIgnoringLineEndings(
                                        path, content, oldContent))))
                .filter(diff -> !diff.isEmpty())
                .ifPresent(diff -> diffs.put(path, diff)));
    return diffs;
  }

  private static @Nullable String dropFirstDirectory(String path) {
    return path.contains("/") ? path.substring(path.indexOf('/') + 1) : null;
  }
}
