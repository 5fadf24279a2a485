package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.toml.TomlValueFormatter;

/// Reads and edits `asaman-accepted.toml`, which lists the verification findings that the user has
/// accepted.
///
/// Each finding is one TOML table. Edits only add or remove whole tables, which preserves the
/// user's formatting and comments.
///
/// Findings are grouped by package name under the headings `# -- a` to `# -- z`. The headings keep
/// unrelated additions apart, which avoids git merge conflicts.
public final class AcceptedFindingsFile {
  public static final String FILE_NAME = "asaman-accepted.toml";

  private static final int FORMAT_VERSION = 1;
  private static final int MAX_FILE_BYTES = 16 << 20;
  private static final String ABSENT_FROM_SOURCE = "nothing";
  private static final String ABSENT_FROM_RELEASE = "missing";
  private static final List<String> NEW_FILE_HEADER =
      List.of(
          "# Findings that this project accepts. asaman verify --accept adds and removes them.",
          "# Your comments and reasons stay.",
          "version = " + FORMAT_VERSION,
          "",
          heading('a'));

  private static final Pattern HEADING_PATTERN = Pattern.compile("# -- [a-z]");
  private static final Pattern CONFLICT_MARKER_PATTERN =
      Pattern.compile("(<{7}|>{7}|\\|{7})( .*)?|={7}");

  /// One entry of `asaman-accepted.toml`, both parsed and as lines of text.
  ///
  /// @param detachedComments comments that precede the entry, with a blank line in between
  private record FindingBlock(
      AcceptedFinding finding, List<String> detachedComments, List<String> lines) {}

  private final String file;
  private final String lineSeparator;
  private final boolean hasHeadings;
  private final List<String> headerLines;
  private final List<FindingBlock> blocks = new ArrayList<>();
  private final List<String> trailingComments;

  /// Returns the path of `asaman-accepted.toml` in the same folder as `input`.
  public static Path pathFor(Path input) {
    return input.resolveSibling(FILE_NAME);
  }

  /// Reads `asaman-accepted.toml`. If the file does not exist, the result has no findings.
  public static AcceptedFindingsFile read(Path file) {
    return new AcceptedFindingsFile(
        file.toString(),
        InputFile.of(file).hasEntry()
            ? TomlTableReader.readText(
                file,
                MAX_FILE_BYTES,
                Hint.onlyIf(
                    !InputFile.of(file).exists(),
                    "create the target of this symbolic link, with the line `version = 1`"))
            : String.join("\n", NEW_FILE_HEADER));
  }

  private AcceptedFindingsFile(String file, String text) {
    this.file = file;
    lineSeparator = text.contains("\r\n") ? "\r\n" : "\n";
    hasHeadings = text.lines().anyMatch(HEADING_PATTERN.asMatchPredicate());
    List<String> lines =
        text.lines().map(line -> HEADING_PATTERN.matcher(line).matches() ? "" : line).toList();
    TomlTableReader root = parse(file, text, lines);
    if (root.optionalNumber("version").orElse(0) != FORMAT_VERSION) {
      throw root.error(
          "version",
          "unsupported file version (expected `version = " + FORMAT_VERSION + "`)",
          Hint.of("upgrade asaman if a newer version wrote the file, or else correct `version`"));
    }
    root.rejectUnknownKeys("version accepted");
    TomlTableReader acceptedTable = root.tableOrEmpty("accepted");
    NavigableMap<Integer, AcceptedFinding> findingsByLine = new TreeMap<>();
    for (String key : acceptedTable.keys()) {
      for (TomlTableReader table : acceptedTable.tables(key)) {
        if (!lines.get(table.line() - 1).strip().startsWith("[[")) {
          throw acceptedTable.error(
              key,
              "each accepted finding needs a table of its own",
              Hint.of("start it with `[[accepted." + key + "]]`"));
        }
        ProjectName name =
            ExceptionTranslator.parse(
                () -> ProjectName.of(key), reason -> acceptedTable.error(key, reason));
        findingsByLine.put(table.line() - 1, parseFinding(name, table));
      }
    }
    int previousEnd =
        findContentEnd(lines, findingsByLine.isEmpty() ? lines.size() : findingsByLine.firstKey());
    headerLines = lines.subList(0, previousEnd);
    for (Map.Entry<Integer, AcceptedFinding> entry : findingsByLine.entrySet()) {
      int start = entry.getKey();
      while (start > previousEnd && !lines.get(start - 1).isBlank()) {
        start--;
      }
      int nextTableLine =
          Objects.requireNonNullElse(findingsByLine.higherKey(entry.getKey()), lines.size());
      int end = findContentEnd(lines, nextTableLine);
      while (end < nextTableLine && !lines.get(end).isBlank()) {
        end++;
      }
      blocks.add(
          new FindingBlock(
              entry.getValue(),
              nonBlankLines(lines.subList(previousEnd, start)),
              lines.subList(start, end)));
      previousEnd = end;
    }
    trailingComments = nonBlankLines(lines.subList(previousEnd, lines.size()));
  }

  private static TomlTableReader parse(String file, String text, List<String> lines) {
    try {
      return TomlTableReader.parse(file, text, Hint.of("correct it, or restore the file from git"));
    } catch (AsamanException e) {
      int line =
          IntStream.range(0, lines.size())
              .filter(i -> CONFLICT_MARKER_PATTERN.matcher(lines.get(i)).matches())
              .findFirst()
              .orElseThrow(() -> e);
      throw new AsamanException(
          new Problem.InvalidInput(
              file,
              line + 1,
              0,
              "the file has a merge conflict",
              Hint.of("keep both sides, or keep one and accept the findings of the other again")),
          e);
    }
  }

  private static String heading(int letter) {
    return "# -- " + Character.toString(letter);
  }

  private List<String> headingsBetween(int previousLetter, int lastLetter) {
    return hasHeadings
        ? IntStream.rangeClosed(previousLetter + 1, lastLetter)
            .mapToObj(AcceptedFindingsFile::heading)
            .toList()
        : List.of();
  }

  /// Returns the index of the line after a table's last key. Searches backward from the next table,
  /// skipping blank lines and comments.
  private static int findContentEnd(List<String> lines, int nextTableLine) {
    int end = nextTableLine;
    while (end > 0 && lines.get(end - 1).matches("\\s*(#.*)?")) {
      end--;
    }
    return end;
  }

  private static List<String> nonBlankLines(List<String> lines) {
    return lines.stream().filter(line -> !line.isBlank()).toList();
  }

  private static AcceptedFinding parseFinding(ProjectName name, TomlTableReader table) {
    if (table.has("release")) {
      table.rejectUnknownKeys("release files reason");
      return new AcceptedFinding(
          name,
          AcceptedFinding.Check.UPDATE,
          new AcceptedFinding.LockedRelease(
              table.parseRequired("release", Version::parse),
              table.parseRequired("files", text -> parseHash(text, ""))),
          "",
          table.parseRequired("reason", VerificationConfigReader::validateReason));
    }
    AcceptedFinding.Subject subject;
    if (table.has("cause")) {
      table.rejectUnknownKeys("cause detail sha256 check seen-in reason");
      subject =
          new AcceptedFinding.Cause(
              table.string("cause"),
              table.optionalString("detail").orElse(""),
              table.parseOptional("sha256", text -> parseHash(text, "")).orElse(""));
    } else if (table.has("paths")) {
      table.rejectUnknownKeys("paths check seen-in reason");
      subject = new AcceptedFinding.Paths(table.parseRequired("paths", PathGlob::new));
    } else {
      table.rejectUnknownKeys("path sha256 source check seen-in reason");
      subject =
          new AcceptedFinding.File(
              table.string("path"),
              table.parseRequired("sha256", text -> parseHash(text, ABSENT_FROM_RELEASE)),
              table.parseRequired("source", text -> parseHash(text, ABSENT_FROM_SOURCE)));
    }

    return new AcceptedFinding(
        name,
        table.parseRequired(
            "check",
            text -> ConfigReader.parseChoice(text, List.of(AcceptedFinding.Check.values()))),
        subject,
        table.optionalString("seen-in").orElse(""),
        table.parseRequired("reason", VerificationConfigReader::validateReason));
  }

  /// Validates and returns a file hash. This is a SHA-256 or a git object ID, which asaman uses for
  /// repository files over 4 MiB.
  ///
  /// @param absentKeyword a placeholder that means "no such file". If the text equals it, an empty
  ///   string is returned
  private static String parseHash(String text, String absentKeyword) {
    if (!text.equals(absentKeyword) && !text.matches("[0-9a-f]{64}|[0-9a-f]{40}")) {
      throw new IllegalArgumentException(
          "expected a SHA-256 hash in lower-case hex"
              + (absentKeyword.isEmpty() ? "" : ", or \"" + absentKeyword + "\""));
    }
    return text.equals(absentKeyword) ? "" : text;
  }

  public List<AcceptedFinding> findings() {
    return blocks.stream().map(FindingBlock::finding).toList();
  }

  /// Returns the text of `asaman-accepted.toml` with the given entries added and removed. The
  /// entries are sorted by package name.
  public String renderWithChanges(
      Collection<AcceptedFinding> additions, Set<AcceptedFinding> removals) {
    List<FindingBlock> sortedBlocks = new ArrayList<>(blocks);
    additions.stream()
        .distinct()
        .forEach(finding ->
            sortedBlocks.add(new FindingBlock(finding, List.of(), renderTable(finding))));
    sortedBlocks.sort(
        Comparator.comparing((FindingBlock block) -> block.finding().name())
            .thenComparing(block -> block.finding().describeSubject())
            .thenComparing(block -> block.finding().subject().toString()));
    List<List<String>> paragraphs = new ArrayList<>(List.of(headerLines));
    List<AcceptedFinding> retainedFindings = new ArrayList<>();
    int lastHeadingLetter = 'a' - 1;
    for (FindingBlock block : sortedBlocks) {
      boolean isRetained = !removals.contains(block.finding());
      List<String> blockLines =
          block.lines().stream()
              .filter(line -> isRetained || line.strip().startsWith("#"))
              .toList();
      if (isRetained) {
        retainedFindings.add(block.finding());
      }
      if (!blockLines.isEmpty() || !block.detachedComments().isEmpty()) {
        int firstLetter = Math.max(lastHeadingLetter, block.finding().name().value().charAt(0));
        paragraphs.addAll(
            List.of(
                headingsBetween(lastHeadingLetter, firstLetter),
                block.detachedComments(),
                blockLines));
        lastHeadingLetter = firstLetter;
      }
    }
    paragraphs.addAll(List.of(headingsBetween(lastHeadingLetter, 'z'), trailingComments));
    String text =
        paragraphs.stream()
            .filter(paragraph -> !paragraph.isEmpty())
            .map(paragraph -> String.join(lineSeparator, paragraph) + lineSeparator)
            .collect(Collectors.joining(lineSeparator));
    if (text.length() > MAX_FILE_BYTES
        || !new HashSet<>(new AcceptedFindingsFile(file, text).findings())
            .equals(new HashSet<>(retainedFindings))) {
      Message message = Message.of("the file of accepted findings cannot be updated safely");
      throw AsamanException.badFile(
          file,
          text.length() > MAX_FILE_BYTES
              ? message
                  .withCause("it would be larger than 16 MiB")
                  .withHints(Hint.of("remove the entries of packages that you no longer use"))
              : message
                  .withCause("rewriting it would change other entries")
                  .withHints(Hint.of("edit it so that each `reason` is on one line")));
    }
    return text;
  }

  /// Formats `findings` as TOML lines that the user can append to `asaman-accepted.toml`.
  ///
  /// @param startsFile true if the file does not exist yet, and so needs a `version` line first
  public static List<String> renderEntries(List<AcceptedFinding> findings, boolean startsFile) {
    List<String> lines = new ArrayList<>();
    if (startsFile) {
      lines.add("version = " + FORMAT_VERSION);
    }
    for (AcceptedFinding finding : findings) {
      if (!lines.isEmpty()) {
        lines.add("");
      }
      lines.addAll(renderTable(finding));
    }
    return lines;
  }

  private static List<String> renderTable(AcceptedFinding finding) {
    // Keep `reason` and `check` away from the end of the TOML table, because their values often
    // repeat. If two branches add tables that end in the same lines, git's merge keeps those lines
    // only once. One table would then be incomplete.
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("reason", finding.reason());
    fields.put("check", finding.check().toString());
    switch (finding.subject()) {
      case AcceptedFinding.File(String path, String sha256, String source) -> {
        fields.put("path", path);
        fields.put("sha256", sha256.isEmpty() ? ABSENT_FROM_RELEASE : sha256);
        fields.put("source", source.isEmpty() ? ABSENT_FROM_SOURCE : source);
      }
      case AcceptedFinding.Paths(PathGlob pattern) -> fields.put("paths", pattern.text());
      case AcceptedFinding.Cause(String id, String detail, String sha256) -> {
        fields.put("cause", id);
        fields.put("detail", detail);
        fields.put("sha256", sha256);
      }
      case AcceptedFinding.LockedRelease(Version version, String files) -> {
        fields.remove("check");
        fields.put("release", version.toString());
        fields.put("files", files);
      }
    }
    fields.put("seen-in", finding.seenIn());
    return Stream.concat(
            Stream.of("[[accepted." + TomlValueFormatter.key(finding.name().value()) + "]]"),
            fields.entrySet().stream()
                .filter(field -> !field.getValue().isEmpty())
                .map(field ->
                    field.getKey() + " = " + TomlValueFormatter.printableString(field.getValue())))
        .toList();
  }
}
