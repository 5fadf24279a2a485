package org.asaman.check.update;

import com.github.difflib.patch.AbstractDelta;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.compare.diff.LineAligner;
import org.asaman.check.compare.diff.TextLineComparer;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.repository.ReleaseGitTagMatcher;
import org.asaman.check.result.UpdateDescription;
import org.asaman.check.result.UpdateRemark;
import org.asaman.check.result.UpdateRemark.Kind;
import org.asaman.check.tripwire.Tripwire;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.FileTable;
import org.asaman.gate.Outcome;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.GitRepositoryCheckResult.SourceRevision;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.git.GitRefs;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PublisherAttestation;

/// Summarizes what an update changes, such as its size and new dependencies, for the report. It
/// runs no build.
///
/// @param tracer traces the update's wheel, or its sdist if the update has no wheel
/// @param observations the facts on the update's files
record UpdateDescriber(
    PackageUpdate update,
    FileTracer tracer,
    Tripwire tripwire,
    PreviousRelease previous,
    List<Observation> observations) {
  private static final int MAX_DIFFS = 50;
  private static final Duration MAX_REPORTED_AGE = Duration.ofDays(7);

  /// Matches names such as `stable`, `release/next`, `2.x` and `maintenance/1.4`.
  private static final Pattern RELEASE_BRANCH_PATTERN =
      Pattern.compile(
          "(?i)(.*[^a-z])?(releases?|rel|stable|maint|maintenance|lts)([^a-z].*)?|([a-z]*[-_/])?v?\\d+([-._](\\d+|x))*([-_/]?[a-z]*\\d*)?");

  /// Describes the update. Any part of the old release that cannot be read is treated as absent, so
  /// the description may overstate what is new.
  ///
  /// @param compared the commit that the update was compared with
  UpdateDescription describe(
      GitRepositoryCheckResult compared,
      RepositoryChanges repository,
      List<UpdateRemark> callsOfTests) {
    CommitComparison comparison = repository.current();
    FileTree current = tracer.installed;
    FileTree nothing = new FileTreeWithRenamedPaths(current, new TreeMap<>());
    Optional<SdistOrWheelWithGitBlobIds> old =
        ExceptionTranslator.tryFind(previous::openWheelWithoutBuild);
    Optional<FileTree> oldFiles = old.map(archive -> archive.toInstalledLayout(previousRelease()));
    Optional<FileTree> baseline =
        isNewPackage()
            ? Optional.of(nothing)
            : oldFiles.or(
                () -> ExceptionTranslator.tryFind(() -> previous.findPackagesInSdist(current)));
    List<UpdateRemark> remarks = new ArrayList<>(callsOfTests);
    findAge().ifPresent(remarks::add);
    if (repository.selection().basis() == RepositorySelector.Basis.SAME_OWNER) {
      remarks.add(new UpdateRemark(Kind.MOVED, compared.source().orElseThrow().repositoryUrl()));
    }
    // A new package gets no remarks on its capabilities, because all of them are new.
    if (!isNewPackage()) {
      remarks.addAll(
          ExceptionTranslator.tryGet(() -> tripwire.findRemarks(baseline.orElse(nothing)))
              .orElseGet(() -> tripwire.findRemarks(nothing)));
      if (tracer.archive.isWheel() && (old.isPresent() || baseline.isEmpty())) {
        remarks.addAll(
            ExceptionTranslator.tryGet(() -> findNewAbilities(old))
                .orElseGet(() -> findNewAbilities(Optional.empty())));
      }
      remarks.addAll(ExceptionTranslator.tryGet(this::findPublishingChanges).orElse(List.of()));
    }
    // Give no commit for a release that a tool generates, as with typeshed's stubs. The closest
    // commit is not its source, so a link to it would mislead.
    Optional<SourceRevision> source =
        compared
            .source()
            .filter(revision ->
                revision.commit().isPresent()
                    && !isNewPackage()
                    && !comparison.has(GitRepositoryCheckResult.ProblemReason.GENERATED));
    Optional<GitRefs> refs = source.flatMap(_ -> comparison.findRefs());
    refs.flatMap(known -> findNewBranch(source.orElseThrow(), known)).ifPresent(remarks::add);
    // If only the old sdist is available, measure the changes against the new sdist. The new wheel
    // would also show the files that a build adds.
    FileTree measured =
        oldFiles.isPresent() || isNewPackage()
            ? current
            : tracer.source.paths().map(paths -> paths.toInstalledLayout(current)).orElse(current);
    return new UpdateDescription(
        isNewPackage(),
        baseline.flatMap(files ->
            ExceptionTranslator.tryGet(
                () -> measure(files, measured, oldFiles.isPresent() && tracer.archive.isWheel()))),
        remarks,
        refs.flatMap(this::findPreviousCommit),
        oldFiles
            .flatMap(files -> ExceptionTranslator.tryGet(() -> computeDiffs(files)))
            .orElse(Map.of()),
        comparison.result().problems().stream()
            .filter(problem -> problem.reason() == GitRepositoryCheckResult.ProblemReason.SUBMODULE)
            .findFirst());
  }

  /// Returns a remark if the checked file was uploaded in the last week.
  private Optional<UpdateRemark> findAge() {
    return update
        .findOnIndex(fetcher().index())
        .uploadTime()
        .filter(Instant.now().minus(MAX_REPORTED_AGE)::isBefore)
        .map(UpdateRemark::ofAge);
  }

  private PublishedDistributionFetcher fetcher() {
    return tracer.source.resources().fetcher();
  }

  private boolean isNewPackage() {
    return update.history().replaced().isEmpty();
  }

  private Release previousRelease() {
    return new Release(update.name().name(), previous.version().orElseThrow());
  }

  /// @param areWheels false if the files come from an sdist, of which asaman reads only smaller
  ///   files
  private UpdateDescription.Size measure(FileTree old, FileTree current, boolean areWheels) {
    List<String> paths =
        Stream.concat(old.paths().stream(), current.paths().stream())
            .distinct()
            .filter(path -> !path.startsWith(InstalledLayout.DIST_INFO))
            .filter(path -> !old.hasSameLines(current, path))
            .toList();
    BiFunction<FileTree, String, String> hash =
        (files, path) -> files.hasFile(path) ? files.fingerprint(path).sha256() : "";
    List<String> changes =
        paths.stream()
            .map(path ->
                String.join("\0", path, hash.apply(old, path), hash.apply(current, path), ""))
            .toList();
    return fetcher()
        .store()
        .facts()
        .get(
            UpdateDescription.Size.class,
            List.of(areWheels, changes),
            () -> countLines(old, current, paths));
  }

  private static UpdateDescription.Size countLines(
      FileTree old, FileTree current, List<String> paths) {
    long added = 0;
    long removed = 0;
    for (String path : paths) {
      // As in `asaman diff`, a binary file has no lines, and a text that replaces one is all new.
      Optional<List<String>> newLines = readLines(current, path);
      if (newLines.isPresent()) {
        for (AbstractDelta<String> delta :
            LineAligner.align(readLines(old, path).orElse(List.of()), newLines.get()).getDeltas()) {
          added += delta.getTarget().size();
          removed += delta.getSource().size();
        }
      }
    }
    return new UpdateDescription.Size(paths.size(), added, removed);
  }

  /// Returns no lines for a missing file, and empty for one that is binary or too large.
  private static Optional<List<String>> readLines(FileTree files, String path) {
    if (!files.hasFile(path)) {
      return Optional.of(List.of());
    }
    return Optional.of(path)
        .filter(_ -> FileKind.of(path) != FileKind.MACHINE_CODE)
        .flatMap(_ -> files.readBytes(path, LineAligner.MAX_FILE_BYTES))
        .flatMap(content -> LineAligner.decode(path, content))
        .map(LineAligner::splitLines);
  }

  private List<UpdateRemark> findNewAbilities(Optional<SdistOrWheelWithGitBlobIds> oldWheel) {
    // An [UpdateRemark] has an entry point's name but not its target. So comparing remarks does not
    // report an existing entry point whose target has changed.
    List<UpdateRemark> old = oldWheel.map(UpdateDescriber::listAbilities).orElse(List.of());
    return listAbilities(tracer.archive).stream()
        .filter(ability ->
            ability.kind() == Kind.FIRST_MACHINE_CODE
                ? old.stream().noneMatch(other -> other.kind() == ability.kind())
                : !old.contains(ability))
        .toList();
  }

  private static List<UpdateRemark> listAbilities(SdistOrWheelWithGitBlobIds wheel) {
    return RiskyWheelCapabilities.ofDeclarations(
            WheelName.parse(wheel.fileName()), (WheelFileTree) wheel.files())
        .pathByCapability()
        .entrySet()
        .stream()
        .flatMap(entry -> toRemark(entry.getKey().reason(), entry.getValue()).stream())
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
          new RiskyPackageUpdateDetector(fetcher())
              .findAttestationChange(update.source(), old)
              .flatMap(change -> toRemark(change.reason(), ""))
              .or(() -> findOtherWorkflow(old))
              .ifPresent(remarks::add);
        });
    return remarks;
  }

  private Optional<UpdateRemark> findOtherWorkflow(DistributionFile old) {
    Function<DistributionFile, Optional<String>> workflowOf =
        file ->
            fetcher()
                .index()
                .fetchAttestation(file, _ -> {})
                .flatMap(PublisherAttestation::workflow);
    return workflowOf
        .apply(old)
        .flatMap(before -> workflowOf.apply(update.source()).filter(now -> !now.equals(before)))
        .map(workflow -> new UpdateRemark(Kind.OTHER_WORKFLOW, workflow));
  }

  /// Converts a new ability, such as a new dependency, to a remark. Returns empty for one that
  /// stops the update anyway, such as a startup file.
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

  /// Returns a remark if the commit's branch is unusual: not a main branch, not named like a
  /// release branch, and not the previous release's branch.
  private Optional<UpdateRemark> findNewBranch(SourceRevision source, GitRefs refs) {
    return source
        .branch()
        .filter(
            branch -> refs.mainBranches().stream().noneMatch(main -> main.name().equals(branch)))
        .filter(RELEASE_BRANCH_PATTERN.asMatchPredicate().negate())
        .filter(_ -> !findPreviousSource().flatMap(SourceRevision::branch).equals(source.branch()))
        .map(branch -> new UpdateRemark(Kind.NEW_BRANCH, branch));
  }

  /// Returns the ID of the previous release's commit. Tries its tag first, which avoids downloading
  /// its sdist.
  private Optional<String> findPreviousCommit(GitRefs refs) {
    return new ReleaseGitTagMatcher(previousRelease())
        .findTagsOfVersion(refs.tags()).stream()
            .findFirst()
            .map(GitRefs.Ref::commit)
            .or(() -> findPreviousSource().flatMap(SourceRevision::commit));
  }

  private Optional<SourceRevision> findPreviousSource() {
    return ExceptionTranslator.tryFind(previous::compareWithCommit)
        .flatMap(comparison -> comparison.result().source());
  }

  /// Returns a diff against the previous release for each file that stops the update and is not in
  /// the commit. A committed file needs none, because its finding already has a diff against the
  /// commit.
  private Map<String, List<ArchiveDifference>> computeDiffs(FileTree old) {
    Map<String, List<ArchiveDifference>> diffs = new HashMap<>();
    for (Observation file : observations) {
      VerificationFinding finding =
          file.finding()
              .filter(_ -> FileTable.findRow(file).outcome() == Outcome.STOPPED)
              .orElse(null);
      if (finding != null
          && !finding.existsInReference()
          && file.archive().equals(update.fileName())
          && diffs.size() < MAX_DIFFS) {
        tracer
            .findInstalledPath(file.path())
            .flatMap(old::readBytes)
            .flatMap(oldContent ->
                tracer
                    .archive
                    .files()
                    .readBytes(file.path())
                    .map(content ->
                        TextLineComparer.compareIgnoringLineEndings(
                            finding.path(), content, oldContent)))
            .filter(diff -> !diff.isEmpty())
            .ifPresent(diff -> diffs.put(finding.path(), diff));
      }
    }
    return diffs;
  }
}
