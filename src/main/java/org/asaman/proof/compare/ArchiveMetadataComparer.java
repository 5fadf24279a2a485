package org.asaman.proof.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.proof.model.ArchiveDifference;

/// What differs in two archives beside what their members hold: one difference for each property.
///
/// @param nestedPath the path of a nested archive, empty for the outer one
record ArchiveMetadataComparer(
    DiffableArchive left,
    DiffableArchive right,
    String nestedPath,
    BoundedDifferenceCollector collector) {
  private static final int MAX_LISTED_MEMBERS = 20;

  /// Two values of a property, mostly those of one member.
  private record ValuePair(String label, String left, String right) {
    boolean isDifferent() {
      return !left.equals(right);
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
    reportProperty("folders", pairDirectoryEntries());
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

  /// Folders that have a member of their own in one of the archives.
  private Stream<ValuePair> pairDirectoryEntries() {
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

  /// The permission bits alone where the bits of the type are the same.
  private Stream<ValuePair> pairModes(List<String> commonPaths) {
    return pairAttribute(commonPaths, ArchiveMemberAttributes::mode)
        .map(mode ->
            mode.left().regionMatches(0, mode.right(), 0, 2)
                ? new ValuePair(mode.label(), mode.left().substring(2), mode.right().substring(2))
                : mode);
  }

  /// Members of the same content that were packed otherwise, be it to the same size.
  private Stream<ValuePair> pairCompression(List<String> commonPaths) {
    List<String> equalContentPaths =
        commonPaths.stream()
            .filter(path -> left.member(path).digest().equals(right.member(path).digest()))
            .toList();
    return pairAttribute(equalContentPaths, ArchiveMemberAttributes::compression)
        .map(pair ->
            pair.isDifferent()
                    || left.hashCompressedContent(pair.label())
                        .equals(right.hashCompressedContent(pair.label()))
                ? pair
                : new ValuePair(pair.label(), pair.left(), pair.right() + ", other ones"));
  }

  private void reportProperty(String propertyName, Stream<ValuePair> pairs) {
    List<ValuePair> differingPairs = pairs.filter(ValuePair::isDifferent).toList();
    if (differingPairs.isEmpty()) {
      return;
    }
    List<String> lines = new ArrayList<>();
    for (ValuePair pair :
        differingPairs.subList(0, Math.min(MAX_LISTED_MEMBERS, differingPairs.size()))) {
      lines.add(pair.label() + ": " + pair.left() + " became " + pair.right());
    }
    if (differingPairs.size() > MAX_LISTED_MEMBERS) {
      lines.add("and " + (differingPairs.size() - MAX_LISTED_MEMBERS) + " more");
    }
    String leftValue = differingPairs.getFirst().left();
    String rightValue = differingPairs.getFirst().right();
    collector.add(
        DifferenceSnippets.createDifference(
            nestedPath,
            ArchiveDifference.Kind.ARCHIVE,
            propertyName,
            leftValue,
            rightValue,
            lines));
  }
}
