package org.asaman.build.source.patch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.problem.Hint;

/// Separates the diffs in a patch file from its commit messages, which may quote other diffs.
///
/// `git show` and `git log` indent each message, so its end is clear. A mail from `git
/// format-patch` does not. There, the message is assumed to end at the [Diffstat], or at the first
/// diff if there is no diffstat. The patch is rejected if that diff could be part of the message.
final class CommitDiffFinder {
  private static final Pattern MAIL_START_PATTERN =
      Pattern.compile(
          "From \\S+ +\\w{3} \\w{3} +\\d+ \\d\\d:\\d\\d|From [0-9a-f]{40}\\s*$|# HG changeset patch");
  private static final Pattern LOG_START_PATTERN = Pattern.compile("commit [0-9a-f]{7,64}\\b");
  private static final Pattern LOG_FIELD_PATTERN = Pattern.compile("(Author:|Merge:|gpg:|tree) ");
  private static final Pattern INDENTED_MESSAGE_PATTERN = Pattern.compile(" {4}|\\s*$|Notes\\b");
  private static final Pattern COVER_LETTER_PATTERN =
      Pattern.compile("Subject: \\[[^]]*\\b0+/\\d+]");
  private static final Pattern ENCODING_PATTERN =
      Pattern.compile("(?i)Content-Transfer-Encoding: *(quoted-printable|base64)");
  private static final int MAX_HEADER_LINES = 200;

  private static final Hint PLAIN_DIFF_HINT =
      Hint.of("save the commit's changes alone, with `git diff --binary COMMIT~ COMMIT`");

  private enum Format {
    MAIL,
    LOG,
    PLAIN
  }

  private record Commit(Format format, PatchSection text) {}

  private CommitDiffFinder() {}

  /// Returns the diffs of a patch, without its commit messages.
  ///
  /// @throws PatchException if a commit has no diff, or if it is unclear where a commit message
  ///   ends
  static List<PatchSection> find(PatchSection patch) {
    List<PatchSection> diffs = new ArrayList<>();
    for (Commit commit : split(patch)) {
      PatchSection text = commit.text();
      requireNoTransferEncoding(text);
      if (commit.format() == Format.PLAIN) {
        diffs.add(requireNoDiffBeforeDiffstat(text));
      } else if (!isCoverLetter(text)) {
        diffs.add(findDiff(commit));
      }
    }
    return diffs;
  }

  private static List<Commit> split(PatchSection patch) {
    List<Commit> commits = new ArrayList<>();
    Commit commit = new Commit(Format.PLAIN, patch);
    for (int index = 0; index < patch.end(); index++) {
      boolean isLog =
          matches(LOG_START_PATTERN, patch, index) && matches(LOG_FIELD_PATTERN, patch, index + 1);
      Commit previous = new Commit(commit.format(), commit.text().until(index));
      if (matches(MAIL_START_PATTERN, patch, index)
          || ((isLog || isMailHeader(patch, index)) && isComplete(previous))) {
        commits.add(previous);
        commit = new Commit(isLog ? Format.LOG : Format.MAIL, patch.from(index));
      }
    }
    commits.add(commit);
    return commits;
  }

  private static boolean isMailHeader(PatchSection patch, int index) {
    PatchSection rest = patch.from(index).until(Math.min(patch.end(), index + MAX_HEADER_LINES));
    return (patch.line(index).startsWith("From: ") || patch.line(index).startsWith("Subject: "))
        && header(rest).contains(i -> patch.line(i).startsWith("Subject: "));
  }

  /// Returns true if `commit` may end here, so that the header which follows starts a new commit.
  /// Returns false for a mail that has no diff yet, because its message is then only quoting a
  /// header.
  private static boolean isComplete(Commit commit) {
    PatchSection text = commit.text();
    if (commit.format() != Format.MAIL) {
      return true;
    }
    PatchSection diff = text.from(text.find(text::startsDiff));
    if (diff.start() == diff.end()) {
      return false;
    }
    if (findDiffstats(text).isEmpty() && !diff.contains(diff::isSignature)) {
      throw uncertainDiffError(diff.start());
    }
    return true;
  }

  private static boolean isCoverLetter(PatchSection commit) {
    return header(commit).contains(index -> matches(COVER_LETTER_PATTERN, commit, index));
  }

  private static PatchSection findDiff(Commit commit) {
    PatchSection text = commit.text();
    List<Diffstat> diffstats = findDiffstats(text);
    Optional<Diffstat> diffstat = diffstats.stream().reduce((_, later) -> later);
    PatchSection diff;
    if (commit.format() == Format.LOG) {
      PatchSection body = text.from(header(text).end());
      diff = body.from(body.find(index -> !matches(INDENTED_MESSAGE_PATTERN, text, index)));
      diff = requireNoDiffBeforeDiffstat(diff);
    } else {
      diff = text.from(diffstat.map(Diffstat::end).orElseGet(() -> findFirstChange(text)));
      if (diffstats.size() > 1) {
        requireNoDiff(text.from(diffstats.getFirst().end()).until(diff.start()));
      }
      requireOneDiff(diff, diffstat.map(list -> list.files().size()).orElse(1));
    }
    if (findFirstChange(diff) == diff.end()) {
      throw PatchException.atLine(
          text.start(),
          "this commit has no diff, so it is cut off, empty or a merge",
          PLAIN_DIFF_HINT,
          Hint.of("if the commit changes nothing, delete it from the patch"));
    }
    if (diffstat.isPresent()
        && diff.end() == diff.lines().size()
        && !diff.contains(diff::isSignature)) {
      diffstat.get().requireEndOf(diff);
    }
    return diff;
  }

  private static int findFirstChange(PatchSection text) {
    return text.find(index -> text.startsDiff(index) || UnreadLineCheck.startsChange(text, index));
  }

  /// Returns the diffstats that follow a `---` line. Other text, such as git notes, may come
  /// between the `---` and the diffstat, but a diff may not.
  private static List<Diffstat> findDiffstats(PatchSection text) {
    List<Diffstat> diffstats = new ArrayList<>();
    boolean isAfterDashes = false;
    for (int index = text.start(); index < text.end(); index++) {
      if (isAfterDashes) {
        Diffstat.endingAt(text, index).ifPresent(diffstats::add);
      }
      isAfterDashes = isDashes(text, index) || (isAfterDashes && !text.startsDiff(index));
    }
    return diffstats;
  }

  /// Throws if `text` could be two diffs: one quoted in the message, and then the real one. Git
  /// writes a blank line or `---` before a commit's diff, but never between the files of one diff.
  ///
  /// @param certainFiles the number of leading files that are known to belong to one diff
  private static void requireOneDiff(PatchSection text, int certainFiles) {
    int files = 0;
    boolean isBinary = false;
    boolean isInHeader = false;
    for (int index = text.start(); index < text.end(); index++) {
      String line = text.line(index);
      if (line.startsWith("diff -") || (text.isFileHeader(index) && !isInHeader)) {
        boolean isSeparate = text.line(index - 1).matches("(---)?\r?\n") && !isBinary;
        if (files++ >= certainFiles && isSeparate && line.startsWith("diff -")) {
          // The second diff is safe if it was appended after the mail's `-- ` signature. That does
          // not hold if another signature follows, because the first signature may then be quoted
          // text.
          boolean isAppended =
              text.until(index).contains(text::isSignature)
                  && !text.from(index).contains(text::isSignature);
          if (!isAppended) {
            throw uncertainDiffError(text.find(text::startsDiff));
          }
          return;
        }
        isBinary = false;
        isInHeader = true;
      }
      isBinary |= line.startsWith("GIT binary patch");
      isInHeader &= !line.startsWith("@@");
    }
  }

  /// Throws if a patch without mail headers has a diff before a diffstat. Somebody may have removed
  /// the headers, and that diff may be a quotation in the commit message.
  private static PatchSection requireNoDiffBeforeDiffstat(PatchSection text) {
    findDiffstats(text).forEach(diffstat -> requireNoDiff(text.until(diffstat.end())));
    return text;
  }

  private static void requireNoDiff(PatchSection text) {
    if (text.contains(text::startsDiff)) {
      throw uncertainDiffError(text.find(text::startsDiff));
    }
  }

  private static PatchException uncertainDiffError(int index) {
    return PatchException.atLine(
        index,
        "cannot tell whether the commit makes this change, or its message only quotes it",
        PLAIN_DIFF_HINT,
        Hint.of("or delete the commit's header and message from the patch"));
  }

  /// Throws if a mail is encoded as quoted-printable or base64. Checks the mail's header and the
  /// header of each attachment, which follows a MIME boundary line.
  private static void requireNoTransferEncoding(PatchSection text) {
    boolean isInHeader = true;
    for (int index = text.start(); index < text.end(); index++) {
      if (isInHeader && matches(ENCODING_PATTERN, text, index)) {
        throw PatchException.atLine(
            index,
            "the patch is a mail in the encoding quoted-printable or base64",
            Hint.of("apply the mail with `git am`, and save that commit with `git format-patch`"));
      }
      isInHeader = text.line(index).startsWith("--") || (isInHeader && !text.line(index).isBlank());
    }
  }

  private static PatchSection header(PatchSection commit) {
    return commit.until(commit.find(i -> commit.line(i).isBlank() || commit.startsDiff(i)));
  }

  private static boolean isDashes(PatchSection text, int index) {
    return text.line(index).stripTrailing().equals("---");
  }

  private static boolean matches(Pattern pattern, PatchSection text, int index) {
    return pattern.matcher(text.line(index)).lookingAt();
  }
}
