package org.asaman.check.compare.diff;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.wheel.ElfSectionReader;
import org.asaman.gate.facts.ArchiveDifference;
import org.jspecify.annotations.Nullable;

/// Compares two ELF files section by section. The sections most likely to reveal the cause of a
/// difference are reported first.
record ElfSectionComparer(PerFileDifferenceCollector differences) {
  private static final Pattern PRINTABLE_STRING = Pattern.compile("[\t -~]{4,}");
  private static final int MAX_STRING_CHARS = 300;
  private static final int MAX_STRINGS = 100_000;
  private static final String BUILD_ID_SECTION = ".note.gnu.build-id";

  /// The byte offset of the build ID in its ELF note, after three 4-byte header fields and the name
  /// "GNU".
  private static final int BUILD_ID_OFFSET = 16;

  /// The sections whose strings reveal build paths, compiler versions and timestamps, most
  /// informative first.
  private static final List<String> STRING_SECTIONS_BY_PRIORITY =
      List.of(
          ".comment",
          ".debug_line_str",
          ".debug_str",
          ".debug_line",
          ".rodata",
          ".dynstr",
          ".dynamic",
          ".data");

  /// Returns one difference per differing section. If all sections are equal, reports the first
  /// differing byte of the files instead.
  static List<ArchiveDifference> compare(String pathInArchive, byte[] left, byte[] right)
      throws IOException {
    JvmHeapTrimmer.collectGarbageIfHeapGrew();
    Map<String, ElfSectionReader.Section> leftSections = ElfSectionReader.readSections(left);
    Map<String, ElfSectionReader.Section> rightSections = ElfSectionReader.readSections(right);
    ElfSectionComparer comparer =
        new ElfSectionComparer(
            new PerFileDifferenceCollector(pathInArchive, ArchiveDifference.Kind.ELF));
    Set<String> names = new LinkedHashSet<>(leftSections.keySet());
    names.addAll(rightSections.keySet());
    names.stream()
        .sorted(Comparator.comparingInt(ElfSectionComparer::rankSection))
        .forEach(
            name -> comparer.compareSection(name, leftSections.get(name), rightSections.get(name)));
    if (comparer.differences.isEmpty()) {
      int mismatchOffset = Math.max(0, Arrays.mismatch(left, right));
      List<String> detailLines =
          List.of("the ELF sections are the same, but bytes outside them differ");
      comparer.differences.add(
          "byte " + mismatchOffset,
          DifferenceSnippets.formatHex(left, mismatchOffset),
          DifferenceSnippets.formatHex(right, mismatchOffset),
          detailLines);
    }
    return comparer.differences.finish("sections");
  }

  private static int rankSection(String name) {
    int priority = STRING_SECTIONS_BY_PRIORITY.indexOf(name);
    return priority >= 0
        ? priority
        : name.startsWith(".rodata")
            ? STRING_SECTIONS_BY_PRIORITY.indexOf(".rodata")
            : name.equals(BUILD_ID_SECTION)
                ? 100
                : name.startsWith(".debug_") ? 60 : name.endsWith("tab") ? 70 : 50;
  }

  private void compareSection(
      String name,
      ElfSectionReader.@Nullable Section left,
      ElfSectionReader.@Nullable Section right) {
    String location = "section " + name;
    if (left == null
        || right == null
        || (left.size != right.size && Arrays.equals(left.content, right.content))) {
      differences.add(location, formatSize(left), formatSize(right));
    } else if (!Arrays.equals(left.content, right.content)) {
      compareContent(name, location, left.content, right.content);
    }
  }

  private static String formatSize(ElfSectionReader.@Nullable Section section) {
    return section == null ? "" : section.size + " bytes";
  }

  private void compareContent(String name, String location, byte[] left, byte[] right) {
    if (name.equals(BUILD_ID_SECTION)
        && Math.min(left.length, right.length) > BUILD_ID_OFFSET
        && Arrays.mismatch(left, right) >= BUILD_ID_OFFSET) {
      differences.add(location, formatBuildId(left), formatBuildId(right));
      return;
    }
    boolean isStringSection =
        STRING_SECTIONS_BY_PRIORITY.contains(name)
            || name.startsWith(".rodata")
            || name.endsWith("strtab")
            || name.equals(".gnu_debuglink");
    if (!isStringSection || !reportDifferingStrings(location, left, right)) {
      int mismatchOffset = Math.max(0, Arrays.mismatch(left, right));
      String offsetPrefix = String.format(Locale.ROOT, "at 0x%x: ", mismatchOffset);
      differences.add(
          location,
          offsetPrefix + DifferenceSnippets.formatHex(left, mismatchOffset),
          offsetPrefix + DifferenceSnippets.formatHex(right, mismatchOffset),
          left.length == right.length
              ? List.of()
              : List.of(left.length + " bytes became " + right.length));
    }
  }

  private static String formatBuildId(byte[] note) {
    return HexFormat.of().formatHex(note, BUILD_ID_OFFSET, note.length);
  }

  /// Reports each printable string that occurs in only one of two ELF sections.
  ///
  /// @return true if any string was reported
  private boolean reportDifferingStrings(String location, byte[] left, byte[] right) {
    Set<String> leftStrings = extractStrings(left);
    Set<String> rightStrings = extractStrings(right);
    List<String> onlyLeft =
        leftStrings.stream().filter(text -> !rightStrings.contains(text)).toList();
    List<String> onlyRight =
        rightStrings.stream().filter(text -> !leftStrings.contains(text)).toList();
    if (onlyLeft.isEmpty() && onlyRight.isEmpty()) {
      return false;
    }
    differences.add(location, onlyLeft, onlyRight);
    return true;
  }

  private static Set<String> extractStrings(byte[] content) {
    return PRINTABLE_STRING
        .matcher(new String(content, StandardCharsets.ISO_8859_1))
        .results()
        .map(
            match -> match.group().substring(0, Math.min(match.group().length(), MAX_STRING_CHARS)))
        .distinct()
        .limit(MAX_STRINGS)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }
}
