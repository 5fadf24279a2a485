package org.asaman.engine.source.patch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;

/// Parses what `diff -u`, `git diff` and `git format-patch` write, also for several commits.
///
/// It ignores the text around the changes, such as commit messages.
final class PatchParser {
  private static final Pattern HUNK_HEADER_PATTERN =
      Pattern.compile(
          "@@ -(\\d{1,9})(?:,(\\d{1,9}))? \\+(\\d{1,9})(?:,(\\d{1,9}))? @@.*", Pattern.DOTALL);
  private static final Pattern GIT_FIELD_PATTERN =
      Pattern.compile(
          "((?:old|new|new file|deleted file) mode|(?:rename|copy) (?:from|to)|(?:dis)?similarity index|index) (.+)",
          Pattern.DOTALL);
  private static final Pattern INDEX_PATTERN =
      Pattern.compile("([0-9a-f]{40}|[0-9a-f]{64})\\.\\.([0-9a-f]{40}|[0-9a-f]{64})( .*)?");
  private static final Pattern BINARY_FILES_PATTERN =
      Pattern.compile("Binary files (.{1,4096}?) and (.{1,4096}) differ");
  private static final Pattern NEXT_COMMIT_PATTERN = Pattern.compile("(From|commit) [0-9a-f]{40}");
  private static final FileChange.Content MISSING_BINARY_DATA =
      new FileChange.Unsupported(
          "is binary, and the patch lacks its data (`git diff --binary` adds it)");

  private final List<String> lines;
  private int position;

  private PatchParser(byte[] patch) {
    this.lines = Hunk.splitLines(patch);
  }

  /// Returns the changes in the order of the patch. Several may be for the same file.
  ///
  /// @throws PatchException with the line number, if the patch is malformed
  static List<FileChange> parse(byte[] patch) {
    PatchParser parser = new PatchParser(patch);
    try {
      return parser.parseChanges();
    } catch (IllegalArgumentException e) {
      throw new PatchException(
          "line " + (parser.position + 1) + ": " + e.getMessage(),
          Hint.of("create the patch again, with `git format-patch` or `diff -u`"));
    }
  }

  private List<FileChange> parseChanges() {
    List<FileChange> changes = new ArrayList<>();
    int changesOfEarlierCommits = 0;
    while (position < lines.size()) {
      Matcher binaryFiles = BINARY_FILES_PATTERN.matcher(line().strip());
      if (line().startsWith("diff --git ")) {
        parseGitChange().ifPresent(changes::add);
      } else if (atFileHeaders()) {
        changes.add(parseTextChange(Map.of()));
      } else if (binaryFiles.matches()) {
        Optional<String> path = Optional.of(PatchPaths.withoutFirstDirectory(binaryFiles.group(1)));
        changes.add(createChange(path, path, Map.of(), MISSING_BINARY_DATA));
        position++;
      } else if (changes.size() > changesOfEarlierCommits
          && HUNK_HEADER_PATTERN.matcher(line()).matches()) {
        throw new IllegalArgumentException("other text separates this hunk from its file");
      } else {
        if (NEXT_COMMIT_PATTERN.matcher(line()).lookingAt()) {
          changesOfEarlierCommits = changes.size();
        }
        position++;
      }
    }
    if (changes.isEmpty()) {
      position = 0;
      throw new IllegalArgumentException("expected a unified diff, with '--- ' and '+++ ' lines");
    }
    return changes;
  }

  /// Parses the lines from `diff --git` on. Returns empty if they state no change.
  private Optional<FileChange> parseGitChange() {
    String names = nextLine().substring("diff --git ".length()).strip();
    Map<String, String> fields = new HashMap<>();
    for (Matcher field = GIT_FIELD_PATTERN.matcher("");
        field.reset(line().strip()).matches();
        position++) {
      fields.put(field.group(1), field.group(2));
    }
    if (atFileHeaders()) {
      return Optional.of(parseTextChange(fields));
    }
    FileChange.Content content = new FileChange.Text(List.of());
    if (line().startsWith("GIT binary patch")) {
      content = parseBinaryContent(fields.getOrDefault("index", ""));
    } else if (line().startsWith("Binary files ")) {
      position++;
      content = MISSING_BINARY_DATA;
    } else if (Set.of("index").containsAll(fields.keySet())) {
      return Optional.empty();
    }
    Function<String, String> pathOf =
        side ->
            Stream.of("rename " + side, "copy " + side)
                .flatMap(key -> Stream.ofNullable(fields.get(key)))
                .findFirst()
                .map(PatchPaths::ofPlainName)
                .orElseGet(() -> PatchPaths.ofGitHeader(names));
    return Optional.of(
        createChange(
            Optional.of(pathOf.apply("from")).filter(_ -> !fields.containsKey("new file mode")),
            Optional.of(pathOf.apply("to")).filter(_ -> !fields.containsKey("deleted file mode")),
            fields,
            content));
  }

  private boolean atFileHeaders() {
    return line().startsWith("--- ")
        && position + 1 < lines.size()
        && lines.get(position + 1).startsWith("+++ ");
  }

  /// @param fields git's header lines for this file, such as `new mode`
  private FileChange parseTextChange(Map<String, String> fields) {
    Optional<String> oldPath = PatchPaths.ofFileHeader(line());
    position++;
    Optional<String> newPath = PatchPaths.ofFileHeader(line());
    if (oldPath.isPresent()
        && newPath.isPresent()
        && !oldPath.equals(newPath)
        && !fields.containsKey("rename from")
        && !fields.containsKey("copy from")) {
      throw new IllegalArgumentException(
          "the file has two names, '%s' and '%s'".formatted(oldPath.get(), newPath.get()));
    }
    position++;
    return createChange(oldPath, newPath, fields, new FileChange.Text(parseHunks()));
  }

  private static FileChange createChange(
      Optional<String> oldPath,
      Optional<String> newPath,
      Map<String, String> fields,
      FileChange.Content content) {
    if (oldPath.isEmpty() && newPath.isEmpty()) {
      throw new IllegalArgumentException("neither the old nor the new file exists");
    }
    // The mode of a file ends its `index` line, unless another line gives it.
    Predicate<String> hasMode =
        mode ->
            fields.entrySet().stream()
                .anyMatch(field ->
                    field.getKey().matches(".*mode|index")
                        && (" " + field.getValue()).endsWith(" " + mode));
    FileChange.Content supportedContent =
        hasMode.test("120000")
            ? new FileChange.Unsupported("is a symbolic link, which a patch cannot change")
            : hasMode.test("160000")
                ? new FileChange.Unsupported("is a git submodule, whose code is not in the patch")
                : content;
    return new FileChange(
        oldPath,
        newPath,
        fields.containsKey("copy from"),
        Optional.ofNullable(fields.getOrDefault("new mode", fields.get("new file mode")))
            .map("100755"::equals),
        supportedContent);
  }

  private FileChange.Content parseBinaryContent(String indexField) {
    Matcher blobIds = INDEX_PATTERN.matcher(indexField);
    if (!blobIds.matches()) {
      throw new IllegalArgumentException("binary data needs an `index` line with full hashes");
    }
    position++;
    return new FileChange.Binary(
        parseBinaryDiff(blobIds.group(1)), parseBinaryDiff(blobIds.group(2)));
  }

  private GitBinaryDiff parseBinaryDiff(String oldBlobId) {
    if (!line().strip().matches("(literal|delta) \\d+")) {
      throw new IllegalArgumentException(
          "expected binary data, starting with 'literal' or 'delta'");
    }
    boolean isDelta = nextLine().startsWith("delta");
    List<String> data = new ArrayList<>();
    for (String text = nextLine().strip(); !text.isEmpty(); text = nextLine().strip()) {
      data.add(text);
    }
    return new GitBinaryDiff(oldBlobId, isDelta, data);
  }

  private List<Hunk> parseHunks() {
    List<Hunk> hunks = new ArrayList<>();
    while (line().startsWith("@@ ")) {
      hunks.add(parseHunk());
    }
    // A line of two dashes starts the signature of `git format-patch`.
    boolean endsFile =
        line().startsWith("--- ") || line().startsWith("-- ") || line().strip().equals("--");
    if (!line().isEmpty() && " +-".indexOf(line().charAt(0)) >= 0 && !endsFile) {
      throw new IllegalArgumentException("the hunk has more lines than its '@@' header states");
    }
    if (hunks.isEmpty()) {
      throw new IllegalArgumentException(
          "expected a hunk, starting with '@@', after the file names");
    }
    return hunks;
  }

  private Hunk parseHunk() {
    Matcher header = HUNK_HEADER_PATTERN.matcher(line());
    if (!header.matches()) {
      throw new IllegalArgumentException(
          "invalid hunk header, expected '@@ -LINE,COUNT +LINE,COUNT @@'");
    }
    position++;
    int oldCount = Integer.parseInt(Objects.requireNonNullElse(header.group(2), "1"));
    int newCount = Integer.parseInt(Objects.requireNonNullElse(header.group(4), "1"));
    List<String> oldLines = new ArrayList<>();
    List<String> newLines = new ArrayList<>();
    while (oldLines.size() < oldCount || newLines.size() < newCount) {
      // An editor may have removed the leading space of a blank context line.
      String line = line().equals("\n") ? " \n" : line();
      if (line.isEmpty() || " +-".indexOf(line.charAt(0)) < 0) {
        throw new IllegalArgumentException("the hunk has fewer lines than its '@@' header states");
      }
      position++;
      String text = line.substring(1);
      if (line().startsWith("\\")) { // "\ No newline at end of file"
        text = text.replace("\n", "");
        position++;
      }
      if (!line.startsWith("+")) {
        oldLines.add(text);
      }
      if (!line.startsWith("-")) {
        newLines.add(text);
      }
    }
    if (oldLines.size() != oldCount || newLines.size() != newCount) {
      throw new IllegalArgumentException("the hunk's line counts do not match its '@@' header");
    }
    return new Hunk(
        Integer.parseInt(header.group(1)), Integer.parseInt(header.group(3)), oldLines, newLines);
  }

  /// Returns the current line, which is empty only at the end of the patch.
  private String line() {
    return position < lines.size() ? lines.get(position) : "";
  }

  private String nextLine() {
    String line = line();
    position++;
    return line;
  }
}
