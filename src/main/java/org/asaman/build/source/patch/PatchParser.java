package org.asaman.build.source.patch;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.host.sdist.SourceTree;

/// Parses the output of `diff -u` and `git diff`, and skips any text around the diffs.
final class PatchParser {
  static final String GIT_HEADER = "diff --git ";
  static final Hint RECREATE_HINT =
      Hint.of("create the patch again, with `git format-patch` or `diff -u`");

  private static final Pattern GIT_FIELD_PATTERN =
      Pattern.compile(
          "((?:old|new|new file|deleted file) mode|(?:rename|copy) (?:from|to)|(?:dis)?similarity index|index) (.+)",
          Pattern.DOTALL);
  private static final Pattern INDEX_PATTERN =
      Pattern.compile("([0-9a-f]{40}|[0-9a-f]{64})\\.\\.([0-9a-f]{40}|[0-9a-f]{64})( .*)?");

  /// Matches the `index` line of a file that is empty or missing both before and after the change.
  /// The hash of git's empty blob starts with `e69d` in SHA-1, and with `473a` in SHA-256.
  private static final Pattern EMPTY_INDEX_PATTERN =
      Pattern.compile("((0+|e69d\\w*|473a\\w*)(\\.\\.|$| .*)){2}");

  private static final Pattern BINARY_FILES_PATTERN =
      Pattern.compile("Binary files (.{1,4096}?) and (.{1,4096}) differ");
  private static final Pattern NEXT_COMMIT_PATTERN = Pattern.compile("(From|commit) [0-9a-f]{40}");
  private static final FileChange.Content MISSING_BINARY_DATA =
      new FileChange.Unsupported(
          "is binary, and the patch lacks its data (`git diff --binary` adds it)");

  private final PatchSection text;
  private final FileHeaderReader headerReader;
  private final Strictness strictness;
  private final BitSet readLines = new BitSet();
  private final List<String> filesDeletedByDate = new ArrayList<>();
  private boolean isNewTreeDated1970;
  private int position;

  PatchParser(PatchSection text, SourceTree source, Strictness strictness) {
    this.text = text;
    this.headerReader = new FileHeaderReader(source);
    this.strictness = strictness;
    this.position = text.start();
  }

  /// Returns the changes in the order of the patch.
  ///
  /// @throws PatchException with the line number, if the patch is malformed
  List<FileChange> parse() {
    try {
      return parseChanges();
    } catch (IllegalArgumentException e) {
      throw PatchException.atLine(position, String.valueOf(e.getMessage()), RECREATE_HINT);
    }
  }

  /// The indexes of the lines that [#parse] has understood.
  BitSet readLines() {
    return readLines;
  }

  /// Returns the files that the patch appears to delete, but might only make empty. `diff -N` marks
  /// a deleted file with the date 1970. That is ambiguous if other files in the patch really have
  /// this date.
  List<String> uncertainDeletions() {
    return isNewTreeDated1970 ? filesDeletedByDate : List.of();
  }

  private List<FileChange> parseChanges() {
    List<FileChange> changes = new ArrayList<>();
    int changesOfEarlierCommits = 0;
    while (position < text.end()) {
      int start = position;
      Matcher binaryFiles = BINARY_FILES_PATTERN.matcher(line().strip());
      if (text.isGitHeader(position)) {
        parseGitChange().ifPresent(changes::add);
      } else if (text.isFileHeader(position) && !isCombinedDiff()) {
        changes.add(parseTextChange(Map.of()));
      } else if (binaryFiles.matches()) {
        Optional<String> path = Optional.of(PatchPaths.withoutFirstDirectory(binaryFiles.group(1)));
        if (!isStrict() || !PatchPaths.isByProduct(path.get())) {
          changes.add(createChange(path, path, Map.of(), MISSING_BINARY_DATA));
        }
        position++;
      } else if (changes.size() > changesOfEarlierCommits
          && HunkParser.HEADER_PATTERN.matcher(line()).matches()) {
        throw new IllegalArgumentException("other text separates this hunk from its file");
      } else {
        if (NEXT_COMMIT_PATTERN.matcher(nextLine()).lookingAt()) {
          changesOfEarlierCommits = changes.size();
        }
        continue;
      }
      readLines.set(start, Math.min(position, text.end()));
    }
    return changes;
  }

  /// Parses the lines from `diff --git` on. Returns empty if they state no change.
  private Optional<FileChange> parseGitChange() {
    int start = position;
    String names = nextLine().substring(GIT_HEADER.length()).strip();
    Map<String, String> fields = new HashMap<>();
    for (Matcher field = GIT_FIELD_PATTERN.matcher("");
        field.reset(line().strip()).matches();
        position++) {
      fields.put(field.group(1), field.group(2));
    }
    if (text.isFileHeader(position)) {
      return Optional.of(parseTextChange(fields));
    }
    FileChange.Content content = new FileChange.Text(List.of());
    if (line().startsWith("GIT binary patch")) {
      content = parseBinaryContent(fields.getOrDefault("index", ""));
    } else if (line().startsWith("Binary files ")) {
      position++;
      content = MISSING_BINARY_DATA;
    } else if (isStrict() && !isCompleteWithoutContent(names, fields)) {
      throw PatchException.atLine(start, "no diff follows this header", RECREATE_HINT);
    } else if (Set.of("index").containsAll(fields.keySet())) {
      return Optional.empty();
    }
    Function<String, String> pathOf =
        side ->
            Stream.of("rename " + side, "copy " + side)
                .flatMap(key -> Stream.ofNullable(fields.get(key)))
                .findFirst()
                .map(PatchPaths::ofPlainName)
                .orElseGet(() -> parseGitHeaderPath(names));
    return Optional.of(
        createChange(
            Optional.of(pathOf.apply("from")).filter(_ -> !fields.containsKey("new file mode")),
            Optional.of(pathOf.apply("to")).filter(_ -> !fields.containsKey("deleted file mode")),
            fields,
            content));
  }

  /// Whether git's header lines state a whole change: a new mode, a new name, or an empty file.
  private boolean isCompleteWithoutContent(String names, Map<String, String> fields) {
    if (fields.containsKey("index")) {
      return EMPTY_INDEX_PATTERN.matcher(fields.get("index")).matches();
    }
    // Accept a new or deleted file without an `index` line, because Mercurial writes none. The
    // exception is a header at the very end of the patch, which may have been truncated.
    if (fields.containsKey("new file mode") || fields.containsKey("deleted file mode")) {
      return position < text.lines().size();
    }
    String newName = fields.getOrDefault("rename to", fields.getOrDefault("copy to", ""));
    boolean isNameCutOff =
        text.gotFinalNewline()
            && position == text.lines().size()
            && !names.endsWith(newName.replaceFirst("^\"", ""));
    return !isNameCutOff
        && fields.getOrDefault("similarity index", "100%").equals("100%")
        && Stream.of("new mode", "rename to", "copy to").anyMatch(fields::containsKey);
  }

  private String parseGitHeaderPath(String names) {
    String name = PatchPaths.firstNameOfGitHeader(names);
    return isStrict()
        ? PatchPaths.requireInsideSource(headerReader.toPath(PatchPaths.decode(name)), name)
        : PatchPaths.withoutFirstDirectory(name);
  }

  /// @param fields git's header lines for this file, such as `new mode`
  private FileChange parseTextChange(Map<String, String> fields) {
    int start = position;
    HunkParser hunkParser = new HunkParser(text.from(start + 2), strictness);
    List<Hunk> hunks = hunkParser.parse();
    position++;
    FileHeaderReader.Paths paths =
        isStrict()
            ? headerReader.read(text, start, hunks, /* isGit= */ !fields.isEmpty())
            : new FileHeaderReader.Paths(
                PatchPaths.ofFileHeader(text.line(start)), PatchPaths.ofFileHeader(line()));
    if (paths.oldPath().isPresent()
        && paths.newPath().isPresent()
        && !paths.oldPath().equals(paths.newPath())
        && !fields.containsKey("rename from")
        && !fields.containsKey("copy from")) {
      throw PatchException.atLine(
          position,
          "the file has two names, '%s' and '%s'"
              .formatted(paths.oldPath().get(), paths.newPath().get()),
          Hint.of("in the patch, name the file `a/PATH` and `b/PATH`, with its path in the source"),
          Hint.of(
              "to compare two directories, use `diff -ruN` or `git diff --no-index --no-prefix`"));
    }
    FileChange change =
        createChange(paths.oldPath(), paths.newPath(), fields, new FileChange.Text(hunks));
    if (FileHeaderReader.hasDateOfMissingFile(line())) {
      if (change.newPath().isEmpty()) {
        filesDeletedByDate.add(change.path());
      } else {
        isNewTreeDated1970 = true;
      }
    }
    position = hunkParser.position();
    return change;
  }

  private static FileChange createChange(
      Optional<String> oldPath,
      Optional<String> newPath,
      Map<String, String> fields,
      FileChange.Content content) {
    if (oldPath.isEmpty() && newPath.isEmpty()) {
      throw new IllegalArgumentException("neither the old nor the new file exists");
    }
    FileChange.Content supportedContent = content;
    if (hasMode(fields, "120000")) {
      supportedContent =
          new FileChange.Unsupported("is a symbolic link, which a patch cannot change");
    } else if (hasMode(fields, "160000")) {
      supportedContent =
          new FileChange.Unsupported("is a git submodule, whose code is not in the patch");
    }
    return new FileChange(
        oldPath,
        newPath,
        fields.containsKey("copy from"),
        Optional.ofNullable(fields.getOrDefault("new mode", fields.get("new file mode")))
            .map("100755"::equals),
        supportedContent);
  }

  /// The mode of a file ends its `index` line, unless another line gives it.
  private static boolean hasMode(Map<String, String> fields, String mode) {
    return fields.entrySet().stream()
        .filter(field -> field.getKey().matches(".*mode|index"))
        .anyMatch(field -> (" " + field.getValue()).endsWith(" " + mode));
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
    for (String line = nextLine().strip(); !line.isEmpty(); line = nextLine().strip()) {
      data.add(line);
    }
    return new GitBinaryDiff(oldBlobId, isDelta, data);
  }

  /// Whether the combined diff of a merge starts here. The parser skips such a diff, so that
  /// [UnreadLineCheck] rejects it with a specific error.
  private boolean isCombinedDiff() {
    return isStrict() && text.line(position + 2).startsWith("@@@");
  }

  private boolean isStrict() {
    return strictness == Strictness.STRICT;
  }

  private String line() {
    return text.line(position);
  }

  private String nextLine() {
    String line = line();
    position++;
    return line;
  }
}
