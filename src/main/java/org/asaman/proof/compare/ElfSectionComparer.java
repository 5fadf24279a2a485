package org.asaman.proof.compare;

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
import org.asaman.proof.model.ArchiveDifference;
import org.jspecify.annotations.Nullable;

/// Machine code in ELF files, section by section; what explains the rest comes first.
record ElfSectionComparer(PerFileDifferenceCollector found) {
  private static final Pattern TEXT = Pattern.compile("[\t -~]{4,}");
  private static final int LONGEST = 300;
  private static final int MOST_STRINGS = 100_000;
  private static final String BUILD_ID = ".note.gnu.build-id";

  /// Where the id begins in its note: after three numbers and the name "GNU".
  private static final int ID_OFFSET = 16;

  /// Sections of texts that tell of paths, compilers and times, the most telling ones first.
  private static final List<String> TELLING =
      List.of(
          ".comment",
          ".debug_line_str",
          ".debug_str",
          ".debug_line",
          ".rodata",
          ".dynstr",
          ".dynamic",
          ".data");

  /// One difference for each section that differs, or for what is outside of them.
  static List<ArchiveDifference> compare(String member, byte[] left, byte[] right)
      throws IOException {
    Map<String, ElfSectionReader.Section> lefts = ElfSectionReader.sections(left);
    Map<String, ElfSectionReader.Section> rights = ElfSectionReader.sections(right);
    ElfSectionComparer elf =
        new ElfSectionComparer(new PerFileDifferenceCollector(member, ArchiveDifference.Kind.ELF));
    Set<String> names = new LinkedHashSet<>(lefts.keySet());
    names.addAll(rights.keySet());
    names.stream()
        .sorted(Comparator.comparingInt(ElfSectionComparer::rank))
        .forEach(name -> elf.section(name, lefts.get(name), rights.get(name)));
    if (elf.found.isEmpty()) {
      int at = Math.max(0, Arrays.mismatch(left, right));
      List<String> where = List.of("the sections are the same; this lies outside of them");
      elf.found.add(
          "byte " + at, DifferenceSnippets.hex(left, at), DifferenceSnippets.hex(right, at), where);
    }
    return elf.found.list("sections");
  }

  private static int rank(String name) {
    int telling = TELLING.indexOf(name);
    return telling >= 0
        ? telling
        : name.startsWith(".rodata")
            ? TELLING.indexOf(".rodata")
            : name.equals(BUILD_ID)
                ? 100
                : name.startsWith(".debug_") ? 60 : name.endsWith("tab") ? 70 : 50;
  }

  private void section(
      String name,
      ElfSectionReader.@Nullable Section left,
      ElfSectionReader.@Nullable Section right) {
    String place = "section " + name;
    if (left == null
        || right == null
        || (left.size != right.size && Arrays.equals(left.content, right.content))) {
      found.add(place, words(left), words(right));
    } else if (!Arrays.equals(left.content, right.content)) {
      content(name, place, left.content, right.content);
    }
  }

  private static String words(ElfSectionReader.@Nullable Section section) {
    return section == null ? "" : section.size + " bytes";
  }

  private void content(String name, String place, byte[] left, byte[] right) {
    if (name.equals(BUILD_ID)
        && Math.min(left.length, right.length) > ID_OFFSET
        && Arrays.mismatch(left, right) >= ID_OFFSET) {
      found.add(place, id(left), id(right));
      return;
    }
    boolean texts =
        TELLING.contains(name)
            || name.startsWith(".rodata")
            || name.endsWith("strtab")
            || name.equals(".gnu_debuglink");
    if (!texts || !strings(place, left, right)) {
      int at = Math.max(0, Arrays.mismatch(left, right));
      String where = String.format(Locale.ROOT, "at 0x%x: ", at);
      found.add(
          place,
          where + DifferenceSnippets.hex(left, at),
          where + DifferenceSnippets.hex(right, at),
          left.length == right.length
              ? List.of()
              : List.of(left.length + " bytes became " + right.length));
    }
  }

  private static String id(byte[] note) {
    return HexFormat.of().formatHex(note, ID_OFFSET, note.length);
  }

  /// Tells the texts that only one side has; false if there are none.
  private boolean strings(String place, byte[] left, byte[] right) {
    Set<String> lefts = strings(left);
    Set<String> rights = strings(right);
    List<String> onlyLeft = lefts.stream().filter(text -> !rights.contains(text)).toList();
    List<String> onlyRight = rights.stream().filter(text -> !lefts.contains(text)).toList();
    if (onlyLeft.isEmpty() && onlyRight.isEmpty()) {
      return false;
    }
    found.add(place, onlyLeft, onlyRight);
    return true;
  }

  private static Set<String> strings(byte[] content) {
    return TEXT.matcher(new String(content, StandardCharsets.ISO_8859_1))
        .results()
        .map(text -> text.group().substring(0, Math.min(text.group().length(), LONGEST)))
        .distinct()
        .limit(MOST_STRINGS)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }
}
