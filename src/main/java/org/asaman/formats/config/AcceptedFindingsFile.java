package org.asaman.formats.config;

import java.nio.file.Files;
import java.nio.file.LinkOption;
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
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.toml.TomlLiterals;

/// `asaman-accepted.toml`: the findings that a project accepts.
///
/// Each decision is one table. A change adds and removes whole tables, so the text of the others
/// stays as people wrote it.
///
/// A new file has a heading for each letter. git merges what two branches add under different
/// headings.
public final class AcceptedFindingsFile {
  public static final String NAME = "asaman-accepted.toml";

  private static final int VERSION = 1;
  private static final int LIMIT = 16 << 20;
  private static final String NOTHING = "nothing";
  private static final String MISSING = "missing";
  private static final List<String> START =
      List.of(
          "# Findings that this project accepts. asaman verify --accept adds and removes them.",
          "# Your comments and reasons stay.",
          "version = " + VERSION,
          "",
          heading('a'));

  private static final Pattern HEADING = Pattern.compile("# -- [a-z]");
  private static final Pattern CONFLICT = Pattern.compile("(<{7}|>{7}|\\|{7})( .*)?|={7}");

  /// A decision with its lines.
  ///
  /// @param remarks comments above it that an empty line parts from it
  private record Block(AcceptedFinding decision, List<String> remarks, List<String> lines) {}

  private final String file;
  private final String lineEnd;
  private final boolean hasHeadings;
  private final List<String> head;
  private final List<Block> blocks = new ArrayList<>();
  private final List<String> tail;

  /// Where the file is for the settings beside an input.
  public static Path beside(Path input) {
    return input.resolveSibling(NAME);
  }

  /// A file that does not exist has no decisions.
  public static AcceptedFindingsFile read(Path file) {
    return new AcceptedFindingsFile(
        file.toString(),
        Files.exists(file, LinkOption.NOFOLLOW_LINKS)
            ? TomlTableReader.text(
                file,
                LIMIT,
                Files.exists(file)
                    ? ""
                    : "it is a link; create its target with the line version = 1")
            : String.join("\n", START));
  }

  private AcceptedFindingsFile(String file, String text) {
    this.file = file;
    lineEnd = text.contains("\r\n") ? "\r\n" : "\n";
    hasHeadings = text.lines().anyMatch(HEADING.asMatchPredicate());
    List<String> lines =
        text.lines().map(line -> HEADING.matcher(line).matches() ? "" : line).toList();
    TomlTableReader root = parse(file, text, lines);
    if (root.numberIfAny("version").orElse(0) != VERSION) {
      throw root.refuse(
          "version",
          "this asaman reads only version = " + VERSION,
          "upgrade asaman if the file is newer");
    }
    root.allowOnly("version accepted", "");
    TomlTableReader all = root.tableOrEmpty("accepted");
    NavigableMap<Integer, AcceptedFinding> byLine = new TreeMap<>();
    for (String key : all.keys()) {
      for (TomlTableReader table : all.tables(key)) {
        if (!lines.get(table.line() - 1).strip().startsWith("[[")) {
          throw all.refuse(
              key, "a decision needs a table of its own", "start it with [[accepted." + key + "]]");
        }
        byLine.put(table.line() - 1, decision(name(all, key), table));
      }
    }
    int done = end(lines, byLine.isEmpty() ? lines.size() : byLine.firstKey());
    head = lines.subList(0, done);
    for (Map.Entry<Integer, AcceptedFinding> table : byLine.entrySet()) {
      int start = table.getKey();
      while (start > done && !lines.get(start - 1).isBlank()) {
        start--;
      }
      int next = Objects.requireNonNullElse(byLine.higherKey(table.getKey()), lines.size());
      int end = end(lines, next);
      while (end < next && !lines.get(end).isBlank()) {
        end++;
      }
      blocks.add(
          new Block(
              table.getValue(), comments(lines.subList(done, start)), lines.subList(start, end)));
      done = end;
    }
    tail = comments(lines.subList(done, lines.size()));
  }

  private static TomlTableReader parse(String file, String text, List<String> lines) {
    try {
      return TomlTableReader.parse(file, text, "correct it, or restore the file from git");
    } catch (AsamanException e) {
      int line =
          IntStream.range(0, lines.size())
              .filter(i -> CONFLICT.matcher(lines.get(i)).matches())
              .findFirst()
              .orElseThrow(() -> e);
      throw new AsamanException(
          new Problem.BadPlace(
              file,
              line + 1,
              0,
              "has a merge conflict",
              "keep the decisions of both sides, or take one side and run asaman verify --accept again"),
          e);
    }
  }

  private static String heading(int letter) {
    return "# -- " + Character.toString(letter);
  }

  private List<String> headings(int after, int last) {
    return hasHeadings
        ? IntStream.rangeClosed(after + 1, last).mapToObj(AcceptedFindingsFile::heading).toList()
        : List.of();
  }

  private static ProjectName name(TomlTableReader all, String key) {
    return ExceptionTranslator.parse(() -> ProjectName.of(key), reason -> all.refuse(key, reason, ""));
  }

  /// Where the keys before a line end.
  private static int end(List<String> lines, int next) {
    int end = next;
    while (end > 0 && lines.get(end - 1).matches("\\s*(#.*)?")) {
      end--;
    }
    return end;
  }

  private static List<String> comments(List<String> lines) {
    return lines.stream().filter(line -> !line.isBlank()).toList();
  }

  private static AcceptedFinding decision(ProjectName name, TomlTableReader table) {
    AcceptedFinding.Subject subject;
    if (table.has("cause")) {
      table.allowOnly("cause detail sha256 check seen-in reason", "");
      subject =
          new AcceptedFinding.Cause(
              table.text("cause"),
              table.textIfAny("detail").orElse(""),
              table.parsedIfAny("sha256", text -> digest(text, "")).orElse(""));
    } else if (table.has("paths")) {
      table.allowOnly("paths check seen-in reason", "");
      subject = new AcceptedFinding.Paths(table.parsed("paths", PathPattern::new));
    } else {
      table.allowOnly("path sha256 source check seen-in reason", "");
      subject =
          new AcceptedFinding.File(
              table.text("path"),
              table.parsed("sha256", text -> digest(text, MISSING)),
              table.parsed("source", text -> digest(text, NOTHING)));
    }

    return new AcceptedFinding(
        name,
        table.parsed("check", text -> ConfigReader.oneOf(text, List.of(AcceptedFinding.Check.values()))),
        subject,
        table.textIfAny("seen-in").orElse(""),
        table.parsed("reason", VerifyConfigReader::reason));
  }

  /// Of a file above 4 MiB, a commit gives only git's shorter id.
  private static String digest(String text, String none) {
    if (!text.equals(none) && !text.matches("[0-9a-f]{64}|[0-9a-f]{40}")) {
      throw new IllegalArgumentException(
          "write a SHA-256" + (none.isEmpty() ? "" : ", or \"" + none + "\""));
    }
    return text.equals(none) ? "" : text;
  }

  public List<AcceptedFinding> decisions() {
    return blocks.stream().map(Block::decision).toList();
  }

  /// The text of the file after a change, sorted by package and subject.
  public String changed(Collection<AcceptedFinding> added, Set<AcceptedFinding> dropped) {
    List<Block> all = new ArrayList<>(blocks);
    added.stream().distinct().forEach(one -> all.add(new Block(one, List.of(), lines(one))));
    all.sort(
        Comparator.comparing((Block block) -> block.decision().name())
            .thenComparing(block -> block.decision().what())
            .thenComparing(block -> block.decision().subject().toString()));
    List<List<String>> parts = new ArrayList<>(List.of(head));
    List<AcceptedFinding> kept = new ArrayList<>();
    int letter = 'a' - 1;
    for (Block block : all) {
      boolean stays = !dropped.contains(block.decision());
      List<String> own =
          block.lines().stream().filter(line -> stays || line.strip().startsWith("#")).toList();
      if (stays) {
        kept.add(block.decision());
      }
      if (!own.isEmpty() || !block.remarks().isEmpty()) {
        int initial = Math.max(letter, block.decision().name().value().charAt(0));
        parts.addAll(List.of(headings(letter, initial), block.remarks(), own));
        letter = initial;
      }
    }
    parts.addAll(List.of(headings(letter, 'z'), tail));
    String text =
        parts.stream()
            .filter(part -> !part.isEmpty())
            .map(part -> String.join(lineEnd, part) + lineEnd)
            .collect(Collectors.joining(lineEnd));
    if (text.length() > LIMIT
        || !new HashSet<>(new AcceptedFindingsFile(file, text).decisions()).equals(new HashSet<>(kept))) {
      throw AsamanException.badFile(
          file, "cannot be changed safely", "keep it below 16 MiB, with each reason on one line");
    }
    return text;
  }

  private static List<String> lines(AcceptedFinding decision) {
    // The last line differs from table to table, or git would move it out of a conflict.
    Map<String, String> keys = new LinkedHashMap<>();
    keys.put("reason", decision.reason());
    keys.put("check", decision.check().toString());
    switch (decision.subject()) {
      case AcceptedFinding.File(String path, String sha256, String source) -> {
        keys.put("path", path);
        keys.put("sha256", sha256.isEmpty() ? MISSING : sha256);
        keys.put("source", source.isEmpty() ? NOTHING : source);
      }
      case AcceptedFinding.Paths(PathPattern pattern) -> keys.put("paths", pattern.text());
      case AcceptedFinding.Cause(String id, String detail, String sha256) -> {
        keys.put("cause", id);
        keys.put("detail", detail);
        keys.put("sha256", sha256);
      }
    }
    keys.put("seen-in", decision.seenIn());
    return Stream.concat(
            Stream.of("[[accepted." + TomlLiterals.key(decision.name().value()) + "]]"),
            keys.entrySet().stream()
                .filter(key -> !key.getValue().isEmpty())
                .map(key -> key.getKey() + " = " + TomlLiterals.visible(key.getValue())))
        .toList();
  }
}
