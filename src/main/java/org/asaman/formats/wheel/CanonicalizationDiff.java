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

/// Tells what canonical writing changed.
final class CanonicalizationDiff {
  /// Files that were written by this program need no limits.
  private static final ArchiveLimits NO_LIMITS =
      new ArchiveLimits(Long.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);

  /// So many names are told; the rest are counted.
  private static final int MOST_NAMES = 3;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  private final List<CanonicalizationChange> changes = new ArrayList<>();

  private CanonicalizationDiff() {}

  /// One file in both archives.
  private record Pair(ZipMember was, ZipMember now) {}

  /// What was changed from the wheel to the archive written of it; nothing if their bytes are the
  /// same.
  static List<CanonicalizationChange> between(
      ValidatedWheel wheel, Path written, SortedMap<String, CanonicalSbom> sboms, byte[] recordFile)
      throws IOException {
    if (Files.mismatch(wheel.file(), written) < 0) {
      return List.of();
    }
    CanonicalizationDiff changes = new CanonicalizationDiff();
    Map<String, ZipMember> before =
        wheel.members().stream().collect(Collectors.toMap(ZipMember::name, Function.identity()));
    List<ZipMember> after;
    try (ZipArchive archive = ZipArchive.open(written, NO_LIMITS)) {
      after = archive.members();
    }
    changes.members(wheel.members(), after.stream().map(ZipMember::name).toList());
    changes.headers(
        after.stream()
            .map(now -> new Pair(Objects.requireNonNull(before.get(now.name())), now))
            .toList());
    sboms.forEach((path, sbom) ->
        changes.add(
            "sbom", "wrote the SBOM " + path + " canonically: " + String.join(", ", sbom.how())));
    ZipMember oldRecord = Objects.requireNonNull(before.get(RecordFile.path(wheel.distInfo())));
    try (InputStream in = wheel.read(oldRecord)) {
      changes.recordFile(in.readAllBytes(), recordFile, after.size(), sboms.keySet());
    }
    if (changes.changes.isEmpty()) {
      changes.add(
          "encoding", "encoded the archive again; nothing that can be read from it changed");
    }
    return changes.changes;
  }

  private void add(String id, String sentence) {
    changes.add(new CanonicalizationChange(id, sentence));
  }

  /// Which members there are, and in which order.
  private void members(List<ZipMember> before, List<String> after) {
    Set<String> kept = Set.copyOf(after);
    if (!after.equals(names(before, member -> kept.contains(member.name())))) {
      add("order", "put the files in order: by name, .dist-info last, RECORD at the end");
    }
    List<String> folders = names(before, ZipMember::isDirectory);
    if (!folders.isEmpty()) {
      String entries = folders.size() == 1 ? "entry" : "entries";
      add("folders", "left out " + folders.size() + " folder " + entries + shown(folders));
    }
    List<String> signatures =
        names(before, member -> member.isRegularFile() && !kept.contains(member.name()));
    if (!signatures.isEmpty()) {
      String all = ProblemFormatter.pluralize(signatures.size(), "signature");
      add("signatures", "left out " + all + " of the old RECORD" + shown(signatures));
    }
  }

  /// What the headers of the files say otherwise.
  private void headers(List<Pair> kept) {
    List<Pair> times = different(kept, ZipMember::modifiedTime);
    if (!times.isEmpty()) {
      List<LocalDateTime> was = times.stream().map(pair -> pair.was().modifiedTime()).sorted().toList();
      String first = TIME.format(was.getFirst());
      String last = TIME.format(was.getLast());
      add(
          "times",
          String.format(
              "set the time of %s from %s to %s",
              ProblemFormatter.pluralize(times.size(), "file"),
              first.equals(last) ? first : first + " - " + last,
              TIME.format(times.getFirst().now().modifiedTime())));
    }
    List<Pair> modes = different(kept, ZipMember::unixMode);
    if (!modes.isEmpty()) {
      Pair one = modes.getFirst();
      int was = one.was().unixMode();
      add(
          "modes",
          String.format(
              "set the mode of %s: %s had %s, has %06o",
              ProblemFormatter.pluralize(modes.size(), "file"),
              one.now().name(),
              was == 0 ? "none" : String.format("%06o", was),
              one.now().unixMode()));
    }
    // Of files whose content was kept; RECORD's is told by itself.
    List<Pair> packed =
        different(kept, member -> List.of(member.method(), member.compressedSize())).stream()
            .filter(pair -> pair.was().crc() == pair.now().crc())
            .toList();
    if (!packed.isEmpty()) {
      long was = packed.stream().mapToLong(pair -> pair.was().compressedSize()).sum();
      long now = packed.stream().mapToLong(pair -> pair.now().compressedSize()).sum();
      add(
          "compression",
          "packed "
              + ProblemFormatter.pluralize(packed.size(), "file")
              + " again: "
              + was
              + " bytes became "
              + now);
    }
    List<String> dropped = new ArrayList<>();
    int extras = different(kept, ZipMember::hasExtraFields).size();
    if (extras > 0) {
      dropped.add("the extra fields of " + ProblemFormatter.pluralize(extras, "file"));
    }
    int descriptors = different(kept, ZipMember::hasDataDescriptor).size();
    if (descriptors > 0) {
      dropped.add("the data descriptors of " + ProblemFormatter.pluralize(descriptors, "file"));
    }
    if (!dropped.isEmpty()) {
      add("headers", "left out " + String.join(" and ", dropped));
    }
  }

  /// How a RECORD that was right differs from the canonical one.
  ///
  /// @param files how many the canonical one lists
  /// @param rewritten the files whose content changed
  private void recordFile(byte[] was, byte[] now, int files, Set<String> rewritten) {
    if (Arrays.equals(was, now)) {
      return;
    }
    List<RecordFile.Entry> before = RecordFile.parse(was, Integer.MAX_VALUE);
    List<RecordFile.Entry> hashed = before.stream().filter(one -> !one.hash().isEmpty()).toList();
    Predicate<RecordFile.Entry> sha256 = one -> one.hash().startsWith("sha256=");
    List<String> how = new ArrayList<>();
    List<String> paths = before.stream().map(RecordFile.Entry::path).toList();
    if (!paths.equals(paths.stream().sorted(RecordFile.BYTEWISE).toList())) {
      how.add("lines sorted");
    }
    if (before.size() > files) {
      how.add("signatures no longer listed");
    }
    if (!hashed.stream().allMatch(sha256)) {
      how.add("hashes by SHA-256");
    }
    if (hashed.stream().anyMatch(one -> one.size().isEmpty())) {
      how.add("sizes added");
    }
    if (hashed.stream().filter(sha256).anyMatch(one -> rewritten.contains(one.path()))) {
      how.add("hashes of rewritten files");
    }
    if (new String(was, StandardCharsets.ISO_8859_1).indexOf('\r') >= 0) {
      how.add("lines end in a line feed");
    }
    String all = how.isEmpty() ? "quotes and last line end" : String.join(", ", how);
    add("record", "rewrote RECORD: " + all);
  }

  private static List<Pair> different(List<Pair> kept, Function<ZipMember, Object> property) {
    return kept.stream()
        .filter(pair -> !property.apply(pair.was()).equals(property.apply(pair.now())))
        .toList();
  }

  private static List<String> names(List<ZipMember> members, Predicate<ZipMember> wanted) {
    return members.stream().filter(wanted).map(ZipMember::name).toList();
  }

  static String shown(List<String> names) {
    return ": " + ProblemFormatter.abbreviateList(names, MOST_NAMES);
  }
}
