package org.asaman.build.source.patch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.Hint;
import org.asaman.host.sdist.AuxiliaryFiles;

/// The list of changed files that git writes between the message of a commit and its diff.
///
/// @param end the index of the line after the list
record Diffstat(List<File> files, int end) {
  private static final Pattern FILE_PATTERN =
      Pattern.compile("(?s) (\\S.{0,4096}) \\| +(?:(\\d{1,9})|Bin)\\b.*");
  private static final Pattern TOTAL_PATTERN = Pattern.compile(" \\d+ files? changed");

  /// One file's line in the diffstat.
  ///
  /// @param pathEnd the end of the file's new path. Git cuts off the start of a long path
  record File(int lineIndex, String pathEnd, int changedLines) {}

  /// Returns the diffstat that ends with the line at `index`, if there is one.
  static Optional<Diffstat> endingAt(PatchSection commit, int index) {
    if (!TOTAL_PATTERN.matcher(commit.line(index)).lookingAt()) {
      return Optional.empty();
    }
    List<File> files = new ArrayList<>();
    int previous = index - 1;
    for (Matcher file = FILE_PATTERN.matcher("");
        file.reset(commit.line(previous)).matches();
        previous--) {
      files.addFirst(
          new File(
              previous,
              file.group(1).strip().replaceAll("^\\.\\.\\./?|^.* => |[\"}]", ""),
              file.group(2) == null ? 0 : Integer.parseInt(file.group(2))));
    }
    // A real diffstat follows `---` or a blank line. Otherwise the matched lines only look like a
    // diffstat, and are context lines of a hunk.
    boolean isSeparate = commit.line(previous).matches("(---)?\r?\n");
    return isSeparate ? Optional.of(new Diffstat(files, index + 1)) : Optional.empty();
  }

  /// Throws if `diff` is truncated: this diffstat lists code changes that come after the end of the
  /// diff. Earlier files may be absent from the diff, because users remove parts of a patch on
  /// purpose.
  void requireEndOf(PatchSection diff) {
    int header = diff.indexes().filter(diff::isGitHeader).max().orElse(diff.end());
    String names = diff.line(header).strip().replace("\"", "");
    Optional<File> lastFile =
        files.stream()
            .filter(file -> names.endsWith(file.pathEnd()))
            .max(
                Comparator.<File>comparingInt(file -> file.pathEnd().length())
                    .thenComparingInt(File::lineIndex));
    if (lastFile.isEmpty()) {
      return;
    }
    PatchSection hunks = diff.from(diff.from(header).find(i -> diff.line(i).startsWith("@@ ")));
    long changedLines = hunks.indexes().filter(i -> Hunk.isChangedLine(diff.line(i))).count();
    boolean isComplete = changedLines >= lastFile.get().changedLines();
    for (File file :
        files.subList(files.indexOf(lastFile.get()) + (isComplete ? 1 : 0), files.size())) {
      if (!AuxiliaryFiles.contains(file.pathEnd())) {
        throw PatchException.atLine(
            file.lineIndex(),
            "the patch ends without some of the changes that this line counts",
            Hint.of("if the patch was cut off, create or download it again"),
            Hint.of("if you removed those changes on purpose, delete this line too"));
      }
    }
  }
}
