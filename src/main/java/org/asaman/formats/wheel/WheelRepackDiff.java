package org.asaman.formats.wheel;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.problem.ProblemFormatter;

/// Describes what changed when a wheel was repacked deterministically, such as file order or
/// timestamps.
final class WheelRepackDiff {
  /// Disables the ZIP size limits when reading the repacked wheel. asaman has just written that
  /// file, so it is trusted.
  private static final ArchiveLimits NO_LIMITS =
      new ArchiveLimits(Long.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);

  /// A message lists at most this many file names, as in "a, b, c and 2 more".
  private static final int MAX_LISTED_NAMES = 3;

  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  private final List<WheelNormalization> changes = new ArrayList<>();

  private WheelRepackDiff() {}

  /// The ZIP entries of the same file before and after repacking.
  private record MemberPair(ZipMember original, ZipMember canonical) {}

  /// Returns the changes from `wheel` to `canonicalFile`, or an empty list if they are
  /// byte-identical.
  static List<WheelNormalization> between(
      ValidatedWheel wheel,
      Path canonicalFile,
      SortedMap<String, CanonicalSbom> sboms,
      byte[] newRecord)
      throws IOException {
    if (Files.mismatch(wheel.file(), canonicalFile) < 0) {
      return List.of();
    }
    WheelRepackDiff diff = new WheelRepackDiff();
    Map<String, ZipMember> oldMembersByName =
        wheel.members().stream().collect(Collectors.toMap(ZipMember::name, Function.identity()));
    List<ZipMember> newMembers;
    try (ZipArchive archive = ZipArchive.open(canonicalFile, NO_LIMITS)) {
      newMembers = archive.members();
    }
    diff.compareMembers(wheel.members(), newMembers.stream().map(ZipMember::name).toList());
    diff.compareHeaders(
        newMembers.stream()
            .map(member ->
                new MemberPair(Objects.requireNonNull(oldMembersByName.get(member.name())), member))
            .toList());
    sboms.forEach((path, sbom) ->
        diff.add(
            "sbom",
            "wrote the SBOM " + path + " canonically: " + String.join(", ", sbom.changes())));
    ZipMember oldRecord =
        Objects.requireNonNull(oldMembersByName.get(WheelRecordFile.path(wheel.distInfo())));
    try (InputStream in = wheel.read(oldRecord)) {
      diff.compareRecord(in.readAllBytes(), newRecord, newMembers.size(), sboms.keySet());
    }
    if (diff.changes.isEmpty()) {
      diff.add("encoding", "encoded the archive again; nothing that can be read from it changed");
    }
    return diff.changes;
  }

  private void add(String id, String description) {
    changes.add(new WheelNormalization(id, description));
  }

  /// Reports whether repacking the wheel reordered its files, dropped folder entries or dropped
  /// RECORD signatures.
  private void compareMembers(List<ZipMember> oldMembers, List<String> newNames) {
    Set<String> retainedNames = Set.copyOf(newNames);
    if (!newNames.equals(
        namesMatching(oldMembers, member -> retainedNames.contains(member.name())))) {
      add("order", "put the files in order: by name, .dist-info last, RECORD at the end");
    }
    List<String> folders = namesMatching(oldMembers, ZipMember::isDirectory);
    if (!folders.isEmpty()) {
      String noun = folders.size() == 1 ? "entry" : "entries";
      add("folders", "left out " + folders.size() + " folder " + noun + formatNames(folders));
    }
    List<String> signatures =
        namesMatching(
            oldMembers, member -> member.isRegularFile() && !retainedNames.contains(member.name()));
    if (!signatures.isEmpty()) {
      String signatureCount = ProblemFormatter.pluralize(signatures.size(), "signature");
      add(
          "signatures",
          "left out " + signatureCount + " of the old RECORD" + formatNames(signatures));
    }
  }

  /// Adds the changes to ZIP headers: timestamps, modes, compression, extra fields and data
  /// descriptors.
  private void compareHeaders(List<MemberPair> pairs) {
    List<MemberPair> timeChanges = pairsDifferingIn(pairs, ZipMember::modifiedTime);
    if (!timeChanges.isEmpty()) {
      List<LocalDateTime> oldTimes =
          timeChanges.stream().map(pair -> pair.original().modifiedTime()).sorted().toList();
      String earliestTime = TIME_FORMAT.format(oldTimes.getFirst());
      String latestTime = TIME_FORMAT.format(oldTimes.getLast());
      add(
          "times",
          String.format(
              "set the time of %s from %s to %s",
              countFiles(timeChanges),
              earliestTime.equals(latestTime) ? earliestTime : earliestTime + " - " + latestTime,
              TIME_FORMAT.format(timeChanges.getFirst().canonical().modifiedTime())));
    }
    List<MemberPair> modeChanges = pairsDifferingIn(pairs, ZipMember::unixMode);
    if (!modeChanges.isEmpty()) {
      MemberPair example = modeChanges.getFirst();
      int oldMode = example.original().unixMode();
      add(
          "modes",
          String.format(
              "set the mode of %s: %s had %s, has %06o",
              countFiles(modeChanges),
              example.canonical().name(),
              oldMode == 0 ? "none" : String.format("%06o", oldMode),
              example.canonical().unixMode()));
    }
    // A file counts as recompressed only if its content is unchanged. Files with new content, such
    // as RECORD, are reported separately.
    List<MemberPair> recompressedFiles =
        pairsDifferingIn(pairs, member -> List.of(member.method(), member.compressedSize()))
            .stream()
            .filter(pair -> pair.original().crc() == pair.canonical().crc())
            .toList();
    if (!recompressedFiles.isEmpty()) {
      long oldSize =
          recompressedFiles.stream().mapToLong(pair -> pair.original().compressedSize()).sum();
      long newSize =
          recompressedFiles.stream().mapToLong(pair -> pair.canonical().compressedSize()).sum();
      String files = countFiles(recompressedFiles);
      add("compression", "packed " + files + " again: " + oldSize + " bytes became " + newSize);
    }
    List<String> droppedHeaders = new ArrayList<>();
    List<MemberPair> withExtraFields = pairsDifferingIn(pairs, ZipMember::hasExtraFields);
    if (!withExtraFields.isEmpty()) {
      droppedHeaders.add("the extra fields of " + countFiles(withExtraFields));
    }
    List<MemberPair> withDescriptors = pairsDifferingIn(pairs, ZipMember::hasDataDescriptor);
    if (!withDescriptors.isEmpty()) {
      droppedHeaders.add("the data descriptors of " + countFiles(withDescriptors));
    }
    if (!droppedHeaders.isEmpty()) {
      add("headers", "left out " + String.join(" and ", droppedHeaders));
    }
  }

  /// Reports how repacking the wheel changed its RECORD file, such as "lines sorted".
  ///
  /// @param rewrittenPaths the files whose content changed
  private void compareRecord(
      byte[] oldRecord, byte[] newRecord, int newEntryCount, Set<String> rewrittenPaths) {
    if (Arrays.equals(oldRecord, newRecord)) {
      return;
    }
    List<WheelRecordFile.Entry> oldEntries = WheelRecordFile.parse(oldRecord, Integer.MAX_VALUE);
    List<WheelRecordFile.Entry> hashedEntries =
        oldEntries.stream().filter(entry -> !entry.hash().isEmpty()).toList();
    Predicate<WheelRecordFile.Entry> usesSha256 = entry -> entry.hash().startsWith("sha256=");
    List<String> differences = new ArrayList<>();
    List<String> paths = oldEntries.stream().map(WheelRecordFile.Entry::path).toList();
    if (!paths.equals(paths.stream().sorted(WheelRecordFile.UTF8_ORDER).toList())) {
      differences.add("lines sorted");
    }
    if (oldEntries.size() > newEntryCount) {
      differences.add("signatures no longer listed");
    }
    if (!hashedEntries.stream().allMatch(usesSha256)) {
      differences.add("hashes by SHA-256");
    }
    if (hashedEntries.stream().anyMatch(entry -> entry.size().isEmpty())) {
      differences.add("sizes added");
    }
    if (hashedEntries.stream()
        .filter(usesSha256)
        .anyMatch(entry -> rewrittenPaths.contains(entry.path()))) {
      differences.add("hashes of rewritten files");
    }
    if (new String(oldRecord, StandardCharsets.ISO_8859_1).indexOf('\r') >= 0) {
      differences.add("lines end in a line feed");
    }
    String summary =
        differences.isEmpty() ? "quotes and last line end" : String.join(", ", differences);
    add("record", "rewrote RECORD: " + summary);
  }

  private static List<MemberPair> pairsDifferingIn(
      List<MemberPair> pairs, Function<ZipMember, Object> property) {
    return pairs.stream()
        .filter(pair -> !property.apply(pair.original()).equals(property.apply(pair.canonical())))
        .toList();
  }

  private static String countFiles(List<MemberPair> pairs) {
    return ProblemFormatter.pluralize(pairs.size(), "file");
  }

  private static List<String> namesMatching(List<ZipMember> members, Predicate<ZipMember> filter) {
    return members.stream().filter(filter).map(ZipMember::name).toList();
  }

  static String formatNames(List<String> names) {
    return ": " + ProblemFormatter.abbreviateList(names, MAX_LISTED_NAMES);
  }
}
