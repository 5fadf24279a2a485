package org.asaman.check.compare.diff;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.gate.facts.ArchiveDifference;

/// Compares the metadata of two archives, such as member order, timestamps and permissions.
///
/// @param pathInOuterArchive the path of a nested archive, such as `pkg/data.zip`; empty for a
///   top-level archive
record ArchiveMetadataComparer(
    DiffableArchive left,
    DiffableArchive right,
    String pathInOuterArchive,
    BoundedDifferenceCollector collector) {
  private static final int MAX_LISTED_MEMBERS = 20;

  /// Two values to compare, one from each archive. For example, `("a.py", "0644", "0755")` holds
  /// the two modes of `a.py`.
  private record ValuePair(String label, String left, String right) {
    boolean isDifferent() {
      return !left.equals(right);
    }

    String describe() {
      return label + ": " + left + " became " + right;
    }
  }

  void reportDifferences() {
    reportProperty(
        "gzip header",
        pairByPosition(left.gzipHeaderFields, right.gzipHeaderFields)
            .map(pair -> new ValuePair("gzip", pair.left(), pair.right())));
    reportProperty(
        "archive format", Stream.of(new ValuePair("archive", left.format, right.format)));
    List<String> commonPaths = findCommonPaths(left, right);
    reportProperty("order", pairByPosition(commonPaths, findCommonPaths(right, left)));
    reportProperty("folders", pairDirectoryPresence());
    boolean isLeftZip = left instanceof DiffableZipArchive;
    if (isLeftZip == right instanceof DiffableZipArchive) {
      reportProperty("times", pairAttribute(commonPaths, ArchiveMemberAttributes::modifiedTime));
      reportProperty("modes", pairModes(commonPaths));
      reportProperty("owners", pairAttribute(commonPaths, ArchiveMemberAttributes::owner));
      reportProperty(
          isLeftZip ? "flags" : "format",
          pairAttribute(commonPaths, ArchiveMemberAttributes::flags));
      reportProperty("compression", pairCompression(commonPaths));
    }
  }

  private static List<String> findCommonPaths(DiffableArchive archive, DiffableArchive other) {
    return archive.members.keySet().stream().filter(other.members::containsKey).toList();
  }

  private static Stream<ValuePair> pairByPosition(
      List<String> leftValues, List<String> rightValues) {
    return IntStream.range(0, Math.min(leftValues.size(), rightValues.size()))
        .mapToObj(i -> new ValuePair("place " + (i + 1), leftValues.get(i), rightValues.get(i)));
  }

  private Stream<ValuePair> pairDirectoryPresence() {
    return Stream.of(left, right)
        .flatMap(archive -> archive.members.entrySet().stream())
        .filter(member -> member.getValue().isDirectory())
        .map(Map.Entry::getKey)
        .distinct()
        .sorted()
        .map(path ->
            new ValuePair(path, describePresence(left, path), describePresence(right, path)));
  }

  private static String describePresence(DiffableArchive archive, String path) {
    return archive.members.containsKey(path) ? "an entry" : "none";
  }

  private Stream<ValuePair> pairAttribute(
      List<String> commonPaths, Function<ArchiveMemberAttributes, String> property) {
    return commonPaths.stream()
        .filter(path -> left.member(path).type() == right.member(path).type())
        .map(path ->
            new ValuePair(
                path, property.apply(left.member(path)), property.apply(right.member(path))));
  }

  /// Pairs each member's Unix mode in the left archive with its mode in the right archive.
  private Stream<ValuePair> pairModes(List<String> commonPaths) {
    // Show the file type bits only if they differ. Otherwise shorten `100644` to `0644`.
    return pairAttribute(commonPaths, ArchiveMemberAttributes::mode)
        .map(mode ->
            mode.left().regionMatches(0, mode.right(), 0, 2)
                ? new ValuePair(mode.label(), mode.left().substring(2), mode.right().substring(2))
                : mode);
  }

  /// Pairs each unchanged file's compression (method and size) in the left archive with its
  /// compression in the right archive. Different compressed bytes count even if the size is equal.
  private Stream<ValuePair> pairCompression(List<String> commonPaths) {
    List<String> equalContentPaths =
        commonPaths.stream()
            .filter(path -> left.member(path).digest().equals(right.member(path).digest()))
            .toList();
    return pairAttribute(equalContentPaths, ArchiveMemberAttributes::compression)
        .map(pair ->
            pair.isDifferent()
                    || left.hashStoredBytes(pair.label())
                        .equals(right.hashStoredBytes(pair.label()))
                ? pair
                : new ValuePair(
                    pair.label(), pair.left(), pair.right() + ", with different compressed bytes"));
  }

  private void reportProperty(String propertyName, Stream<ValuePair> pairs) {
    List<ValuePair> differingPairs = pairs.filter(ValuePair::isDifferent).toList();
    if (differingPairs.isEmpty()) {
      return;
    }
    List<String> lines =
        ProblemFormatter.abbreviateLines(
            differingPairs.stream().map(ValuePair::describe).toList(), MAX_LISTED_MEMBERS);
    String leftValue = differingPairs.getFirst().left();
    String rightValue = differingPairs.getFirst().right();
    collector.add(
        DifferenceSnippets.createDifference(
            pathInOuterArchive,
            ArchiveDifference.Kind.ARCHIVE,
            propertyName,
            leftValue,
            rightValue,
            lines));
  }
}
