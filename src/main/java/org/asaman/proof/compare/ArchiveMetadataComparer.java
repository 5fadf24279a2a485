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
/// @param name the path of a nested archive, empty for the outer one
record ArchiveMetadataComparer(
    DiffableArchive left, DiffableArchive right, String name, BoundedDifferenceCollector budget) {
  private static final int MOST_MEMBERS = 20;

  /// Two values of a property, mostly those of one member.
  private record Values(String what, String left, String right) {
    boolean differ() {
      return !left.equals(right);
    }
  }

  void tell() {
    tell(
        "gzip header",
        pairs(left.header, right.header)
            .map(pair -> new Values("gzip", pair.left(), pair.right())));
    tell("archive format", Stream.of(new Values("archive", left.format, right.format)));
    List<String> common = common(left, right);
    tell("order", pairs(common, common(right, left)));
    tell("folders", folders());
    boolean zip = left instanceof DiffableZipArchive;
    if (zip == right instanceof DiffableZipArchive) {
      tell("times", values(common, ArchiveMemberAttributes::time));
      tell("modes", modes(common));
      tell("owners", values(common, ArchiveMemberAttributes::owner));
      tell(zip ? "flags" : "format", values(common, ArchiveMemberAttributes::flags));
      tell("compression", compression(common));
    }
  }

  private static List<String> common(DiffableArchive one, DiffableArchive other) {
    return one.members.keySet().stream().filter(other.members::containsKey).toList();
  }

  private static Stream<Values> pairs(List<String> lefts, List<String> rights) {
    return IntStream.range(0, Math.min(lefts.size(), rights.size()))
        .mapToObj(i -> new Values("place " + (i + 1), lefts.get(i), rights.get(i)));
  }

  /// Folders that have a member of their own in one of the archives.
  private Stream<Values> folders() {
    return Stream.of(left, right)
        .flatMap(archive -> archive.members.entrySet().stream())
        .filter(member -> member.getValue().folder())
        .map(Map.Entry::getKey)
        .distinct()
        .sorted()
        .map(path -> new Values(path, entry(left, path), entry(right, path)));
  }

  private static String entry(DiffableArchive archive, String path) {
    return archive.members.containsKey(path) ? "an entry" : "none";
  }

  private Stream<Values> values(
      List<String> common, Function<ArchiveMemberAttributes, String> property) {
    return common.stream()
        .filter(path -> left.member(path).type() == right.member(path).type())
        .map(path ->
            new Values(
                path, property.apply(left.member(path)), property.apply(right.member(path))));
  }

  /// The permission bits alone where the bits of the type are the same.
  private Stream<Values> modes(List<String> common) {
    return values(common, ArchiveMemberAttributes::mode)
        .map(mode ->
            mode.left().regionMatches(0, mode.right(), 0, 2)
                ? new Values(mode.what(), mode.left().substring(2), mode.right().substring(2))
                : mode);
  }

  /// Members of the same content that were packed otherwise, be it to the same size.
  private Stream<Values> compression(List<String> common) {
    List<String> same =
        common.stream()
            .filter(path -> left.member(path).digest().equals(right.member(path).digest()))
            .toList();
    return values(same, ArchiveMemberAttributes::packing)
        .map(packing ->
            packing.differ() || left.packed(packing.what()).equals(right.packed(packing.what()))
                ? packing
                : new Values(packing.what(), packing.left(), packing.right() + ", other ones"));
  }

  private void tell(String place, Stream<Values> values) {
    List<Values> differing = values.filter(Values::differ).toList();
    if (differing.isEmpty()) {
      return;
    }
    List<String> lines = new ArrayList<>();
    for (Values one : differing.subList(0, Math.min(MOST_MEMBERS, differing.size()))) {
      lines.add(one.what() + ": " + one.left() + " became " + one.right());
    }
    if (differing.size() > MOST_MEMBERS) {
      lines.add("and " + (differing.size() - MOST_MEMBERS) + " more");
    }
    String leftValue = differing.getFirst().left();
    String rightValue = differing.getFirst().right();
    budget.add(
        DifferenceSnippets.difference(
            name, ArchiveDifference.Kind.ARCHIVE, place, leftValue, rightValue, lines));
  }
}
