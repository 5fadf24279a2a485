package org.asaman.check.compare.diff;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.gate.facts.ArchiveDifference;
import org.jspecify.annotations.Nullable;

/// Compares two open archives member by member.
///
/// @param pathInOuterArchive the path of a nested archive, such as `pkg/data.zip`; empty for a
///   top-level archive
record ArchiveContentsComparer(
    DiffableArchive left,
    DiffableArchive right,
    String pathInOuterArchive,
    int nestingDepth,
    FileContentComparer contentComparer) {

  /// Reports all differences between the two archives, and returns how similar the archives are.
  ///
  /// @param areWheels true if both archives are wheels, whose package metadata is in `.dist-info`
  ArchiveSimilarityLevel compare(boolean areWheels) {
    new ArchiveMetadataComparer(left, right, pathInOuterArchive, contentComparer.collector())
        .reportDifferences();
    Map<String, ArchiveMemberAttributes> leftMembers = left.members;
    Map<String, ArchiveMemberAttributes> rightMembers = right.members;
    Set<String> differingPaths = new TreeSet<>(leftMembers.keySet());
    differingPaths.addAll(rightMembers.keySet());
    differingPaths.removeIf(path -> areEquivalent(leftMembers.get(path), rightMembers.get(path)));
    for (String path : differingPaths) {
      compareMember(path, leftMembers.get(path), rightMembers.get(path), differingPaths);
    }
    return classifySimilarity(differingPaths, areWheels);
  }

  /// Returns true if two archive members extract to the same result. Null stands for a missing
  /// member.
  private static boolean areEquivalent(
      @Nullable ArchiveMemberAttributes left, @Nullable ArchiveMemberAttributes right) {
    if (left != null && right != null) {
      return left.isEquivalentTo(right);
    }
    // Directory entries are optional in archives, so a directory also matches a missing member.
    return (left == null || left.isDirectory()) && (right == null || right.isDirectory());
  }

  private void compareMember(
      String path,
      @Nullable ArchiveMemberAttributes leftMember,
      @Nullable ArchiveMemberAttributes rightMember,
      Set<String> differingPaths) {
    if (leftMember == null || rightMember == null) {
      reportDifference(
          path, leftMember == null ? "only right" : "only left", leftMember, rightMember);
    } else if (leftMember.type() != rightMember.type()) {
      reportDifference(path, "type", leftMember, rightMember);
    } else if (leftMember.type() == ArchiveMemberAttributes.MemberType.LINK) {
      reportDifference(path, "target", leftMember, rightMember);
    } else if (!leftMember.digest().equals(rightMember.digest())) {
      compareContent(path, leftMember.digest(), rightMember.digest(), differingPaths);
    }
  }

  private void reportDifference(
      String path,
      String location,
      @Nullable ArchiveMemberAttributes leftMember,
      @Nullable ArchiveMemberAttributes rightMember) {
    String leftDescription = leftMember == null ? "" : leftMember.describe();
    String rightDescription = rightMember == null ? "" : rightMember.describe();
    BoundedDifferenceCollector collector = contentComparer.collector();
    collector.add(
        toDisplayPath(path),
        ArchiveDifference.Kind.MEMBER,
        location,
        leftDescription,
        rightDescription);
  }

  private void compareContent(
      String path, Digest leftDigest, Digest rightDigest, Set<String> differingPaths) {
    BoundedDifferenceCollector collector = contentComparer.collector();
    if (collector.isFull()
        || Math.max(leftDigest.size(), rightDigest.size()) > DiffableArchive.MAX_MEMBER_BYTES) {
      collector.add(
          toDisplayPath(path),
          ArchiveDifference.Kind.BINARY,
          "content",
          formatSizeAndHash(leftDigest),
          formatSizeAndHash(rightDigest));
      return;
    }
    byte[] leftBytes = left.read(path);
    byte[] rightBytes = right.read(path);
    if (ArchiveFileNameMatcher.isRecordFile(path)) {
      WheelRecordFileComparer.compare(toDisplayPath(path), leftBytes, rightBytes, differingPaths)
          .forEach(collector::add);
    } else {
      contentComparer.reportDifferences(
          toDisplayPath(path), path, leftBytes, rightBytes, nestingDepth);
    }
  }

  private static String formatSizeAndHash(Digest digest) {
    return digest.size() + " bytes, SHA-256 " + digest.hash();
  }

  private String toDisplayPath(String path) {
    return DisplayTextSanitizer.escape(
        pathInOuterArchive.isEmpty() ? path : pathInOuterArchive + "!/" + path);
  }

  private static ArchiveSimilarityLevel classifySimilarity(
      Set<String> differingPaths, boolean areWheels) {
    // Ignore RECORD and its signature files: normalizing a wheel regenerates RECORD and drops the
    // signatures.
    String recordFileRegex = ArchiveFileNameMatcher.DIST_INFO_REGEX + "RECORD(\\.jws|\\.p7s)?";
    List<String> significantPaths =
        differingPaths.stream()
            .filter(path -> !(areWheels && path.matches(recordFileRegex)))
            .toList();
    return significantPaths.isEmpty()
        ? ArchiveSimilarityLevel.EQUIVALENT
        : significantPaths.stream().allMatch(path -> isMetadata(path, areWheels))
            ? ArchiveSimilarityLevel.METADATA_ONLY
            : ArchiveSimilarityLevel.DIFFERENT;
  }

  static boolean isMetadata(String path, boolean isInWheel) {
    return path.matches(
        isInWheel
            ? ArchiveFileNameMatcher.DIST_INFO_REGEX + ".*"
            : ".*\\.egg-info/.*|[^/]*/PKG-INFO");
  }
}
