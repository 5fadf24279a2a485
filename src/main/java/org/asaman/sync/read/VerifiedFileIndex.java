package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.GitMergeConflictParser;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.HashPinnedRequirements;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.files.UnixFileOwnership;
import org.asaman.sync.verifiedfile.CheckComment;
import org.asaman.sync.verifiedfile.CheckCommentFormat;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.VerifiedComments;
import org.asaman.sync.verifiedfile.VerifiedFileConverter;
import org.asaman.sync.verifiedfile.WheelComment;
import org.asaman.sync.verifiedfile.WheelSeal;

/// The parsed verified file (`verified-*.txt`), as it was when the sync began. After a merge
/// conflict, it has the entries of both sides.
///
/// @param hashes the wheel hashes, by name and public version
/// @param inputs the digests in the `# inputs:` comments, by package name
/// @param wheelComments the `# wheel:` comments, with each built wheel's file name and size
/// @param assumedSeals for an old file without `# wheel:` comments, the seals (digests of a wheel
///   and its build inputs) that its wheels would have if they were built from the current build
///   lock
/// @param checkComments the results of the update check, by name and public version
public record VerifiedFileIndex(
    String text,
    Map<Release, Set<Hash>> hashes,
    Map<String, List<String>> inputs,
    Map<Release, List<WheelComment>> wheelComments,
    Set<WheelSeal> assumedSeals,
    Map<Release, CheckComment> checkComments) {
  public static final VerifiedFileIndex NONE =
      new VerifiedFileIndex("", Map.of(), Map.of(), Map.of(), Set.of(), Map.of());
  private static final Hint HINT =
      Hint.of("restore it from version control, or delete it so that a sync records new hashes");

  public static VerifiedFileIndex read(Path file, Path input) {
    if (InputFile.of(file).isMissing()) {
      return NONE;
    }
    UnixFileOwnership.requireTrusted(file, input);
    String text = HashPinnedRequirements.readText(file, HINT);
    OutputFormat format =
        file.toString().endsWith(".toml") ? OutputFormat.PYLOCK : OutputFormat.REQUIREMENTS;
    try {
      return new VerifiedFileIndex(
          text,
          GitMergeConflictParser.splitSides(text).stream()
              .flatMap(side -> format.listed(file, side).stream())
              .collect(
                  Collectors.groupingBy(
                      entry -> entry.release().withoutLocal(),
                      Collectors.flatMapping(
                          entry -> entry.hashes().stream(), Collectors.toSet()))),
          VerifiedComments.inputs(text),
          parseWheelComments(text),
          Set.of(),
          CheckCommentFormat.parse(text));
    } catch (AsamanException e) {
      throw AsamanException.badFile(
          file,
          Message.of("failed to read this list of your wheels' hashes", HINT)
              .withCause(ProblemFormatter.message(e.problem()).withoutHints()));
    }
  }

  private static Map<Release, List<WheelComment>> parseWheelComments(String text) {
    return VerifiedComments.wheels(text).stream()
        .collect(
            Collectors.groupingBy(
                comment -> WheelName.parse(comment.fileName()).release().withoutLocal()));
  }

  VerifiedFileIndex withUpgradedSeals(MultiTargetBuildLock oldLock, MultiTargetBuildLock newLock) {
    return new VerifiedFileIndex(
        text,
        hashes,
        inputs,
        parseWheelComments(VerifiedFileConverter.withUpgradedSeals(text, oldLock, newLock)),
        assumedSeals,
        checkComments);
  }

  VerifiedFileIndex withAssumedSeals(Set<WheelSeal> seals) {
    return new VerifiedFileIndex(text, hashes, inputs, wheelComments, seals, checkComments);
  }

  public Set<Hash> hashesOf(Release release) {
    return hashes.getOrDefault(release.withoutLocal(), Set.of());
  }

  public List<WheelComment> wheelCommentsOf(Release release) {
    return wheelComments.getOrDefault(release.withoutLocal(), List.of());
  }

  /// Returns the [WheelSeal] in the release's `# wheel:` comments that matches `current`, if any.
  /// It may lack the digest of tool files, if an older asaman version wrote it.
  ///
  /// @param current the seal computed from the current build lock
  public Optional<WheelSeal> findSeal(Release release, WheelSeal current) {
    return wheelCommentsOf(release).stream()
        .filter(comment -> comment.matches(current))
        .findFirst()
        .flatMap(WheelComment::seal);
  }

  public Optional<CheckComment> findCheckComment(Release release) {
    return Optional.ofNullable(checkComments.get(release.withoutLocal()));
  }

  /// Returns a digest of the build inputs for each of this package's listed wheels.
  public List<String> inputsOf(Release release) {
    return inputs.getOrDefault(release.name().value(), List.of()).stream()
        .filter(digest -> !digest.equals(VerifiedComments.UNKNOWN))
        .toList();
  }

  public boolean has(WheelFile wheel) {
    return hashesOf(wheel.release()).contains(wheel.hash());
  }

  public boolean has(Release release) {
    return hashes.containsKey(release.withoutLocal());
  }

  /// Whether the verified file already names a wheel with this file name.
  public boolean hasName(WheelFile wheel) {
    return wheelCommentsOf(wheel.release()).stream()
        .anyMatch(comment -> comment.fileName().equals(wheel.fileName()));
  }

  /// Returns true if this verified file lists the wheel, but the build record beside the wheel
  /// disagrees: it is for another hash, or its inputs differ from those in the `# wheel:` comment.
  boolean contradictsRecordOf(WheelFile wheel) {
    List<WheelComment> comments = wheelCommentsOf(wheel.release());
    return wheel.hasRecordFile()
        && has(wheel)
        && (wheel.record().isEmpty()
            || (!comments.isEmpty()
                && comments.stream()
                    .noneMatch(comment ->
                        comment.fileName().equals(wheel.fileName())
                            && wheel.inputs().equals(Optional.of(comment.inputs())))));
  }

  public Set<Hash> allHashes() {
    return hashes.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
  }

  /// Returns the releases whose hashes in the verified file differ from those of these wheels.
  public Set<Release> changedBy(List<WheelFile> wheels) {
    Map<Release, Set<Hash>> current =
        wheels.stream()
            .collect(
                Collectors.groupingBy(
                    wheel -> wheel.release().withoutLocal(),
                    Collectors.mapping(WheelFile::hash, Collectors.toSet())));
    return current.keySet().stream()
        .filter(release -> has(release) && !hashesOf(release).equals(current.get(release)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Whether the file records that `asaman sync --check-all` has stopped the release.
  public boolean isStopped(Release release) {
    return findCheckComment(release).filter(CheckComment::isStopped).isPresent();
  }
}
