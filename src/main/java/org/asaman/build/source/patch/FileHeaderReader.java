package org.asaman.build.source.patch;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.host.sdist.SourceTree;

/// Determines which file a diff's `---` and `+++` lines refer to, and whether it is new or deleted.
///
/// Like GNU patch, this class checks which files exist in the source if the lines are ambiguous.
record FileHeaderReader(SourceTree source) {
  /// A terminal or a browser may have turned the tab before the date into spaces.
  private static final Pattern DATE_SEPARATOR_PATTERN =
      Pattern.compile("\t| (?=\\d{4}-\\d\\d-\\d\\d \\d\\d:|\\w{3} \\w{3} [ \\d]\\d \\d\\d:)");

  /// Matches the text after a file name that marks the file as nonexistent. `diff -N` writes the
  /// date 1970-01-01 in the local time zone, and Subversion writes `(nonexistent)` or `(revision
  /// 0)`.
  private static final Pattern MISSING_FILE_PATTERN =
      Pattern.compile(
          "(1970-01-01|1969-12-31) |(Thu Jan [ 0]1|Wed Dec 31) \\S+ 19(70|69)|\\((nonexistent|revision 0)\\)");

  private static final Pattern NEW_FILE_OPTION_PATTERN =
      Pattern.compile(" '?-([a-zA-Z]*[NP]|-(unidirectional-)?new)");
  private static final Pattern COPY_SUFFIX_PATTERN =
      Pattern.compile(
          "(?i)([._-](orig(inal)?|org|old|bak|backup|new|fixed|patched)|~)(?=(\\.\\w+)?$)");

  /// A file's paths in the source tree. `oldPath` is empty for a new file, and `newPath` for a
  /// deleted one.
  record Paths(Optional<String> oldPath, Optional<String> newPath) {}

  /// A `---` or `+++` line.
  ///
  /// @param name the file name including any `a/` prefix, with forward slashes
  /// @param mayBeMissing true if the line has the date 1970-01-01, which `diff -N` writes for a
  ///   nonexistent file. The file may still exist, because some sdists give all their files that
  ///   date
  private record Header(String name, boolean mayBeMissing) {
    static Header parse(String line) {
      String[] parts = DATE_SEPARATOR_PATTERN.split(line.substring(4), 2);
      return new Header(
          PatchPaths.decode(parts[0].strip()).replace('\\', '/').replaceAll("/+", "/"),
          parts.length == 2 && MISSING_FILE_PATTERN.matcher(parts[1].strip()).lookingAt());
    }

    boolean isNull() {
      return PatchPaths.isDevNull(name) || name.equalsIgnoreCase("nul");
    }
  }

  /// Returns true if a `---` or `+++` line marks a file as nonexistent with the date 1970-01-01,
  /// rather than with `/dev/null`.
  static boolean hasDateOfMissingFile(String line) {
    Header header = Header.parse(line);
    return header.mayBeMissing() && !header.isNull();
  }

  /// Parses the `---` and `+++` lines at `index`. The returned paths differ only if the lines refer
  /// to two different files.
  ///
  /// @param isGit true if a `diff --git` header precedes the lines. Different names then mean a
  ///   rename or a copy
  Paths read(PatchSection text, int index, List<Hunk> hunks, boolean isGit) {
    Header oldHeader = Header.parse(text.line(index));
    Header newHeader = Header.parse(text.line(index + 1));
    String oldName = oldHeader.isNull() ? newHeader.name() : oldHeader.name();
    String newName = newHeader.isNull() ? oldHeader.name() : newHeader.name();
    boolean sharesTop =
        ArchiveMemberPaths.topLevelDirectory(oldName)
            .equals(ArchiveMemberPaths.topLevelDirectory(newName));
    String oldPath = sharesTop ? toPath(oldName) : withoutTopDirectory(oldName);
    String newPath = sharesTop ? toPath(newName) : withoutTopDirectory(newName);
    if (!isGit && !oldPath.equals(newPath)) {
      Optional<String> path = findOnlyFile(oldPath, newPath, newName);
      oldPath = path.orElse(oldPath);
      newPath = path.orElse(newPath);
    }
    String command = text.line(index - 1);
    boolean comparesMissingFiles =
        !command.startsWith("diff -") || NEW_FILE_OPTION_PATTERN.matcher(command).find();
    boolean isNew =
        oldHeader.isNull()
            || (comparesMissingFiles && oldHeader.mayBeMissing() && Hunk.fillEmptyFile(hunks));
    boolean isDeleted =
        newHeader.isNull()
            || (comparesMissingFiles
                && newHeader.mayBeMissing()
                && Hunk.fillEmptyFile(hunks.stream().map(Hunk::reversed).toList()));
    return new Paths(
        Optional.of(oldPath)
            .filter(_ -> !isNew)
            .map(path -> PatchPaths.requireInsideSource(path, oldName)),
        Optional.of(newPath)
            .filter(_ -> !isDeleted)
            .map(path -> PatchPaths.requireInsideSource(path, newName)));
  }

  /// Converts a file name in the patch to a path in the source by removing its first directory, as
  /// `patch -p1` does. The directory stays if it exists in the source, as with `git diff
  /// --no-prefix`.
  String toPath(String name) {
    String path = withoutTopDirectory(name);
    String top = ArchiveMemberPaths.topLevelDirectory(name);
    boolean isWhole =
        !top.matches("[ab]?/?")
            && (isFile(name)
                || isFile(withoutCopySuffix(name))
                || (hasDirectory(top)
                    && !isFile(withoutCopySuffix(path))
                    && !hasDirectory(ArchiveMemberPaths.topLevelDirectory(path))));
    return isWhole ? name : path;
  }

  /// Returns the file to patch if the diff compares a file with a copy of it. For example, returns
  /// `x.py` if the other name is `x.py.orig` or `/tmp/old/x.py`.
  private Optional<String> findOnlyFile(String oldPath, String newPath, String newName) {
    if (isCopyOf(oldPath, newPath)) {
      return Optional.of(newPath);
    }
    if (isCopyOf(newPath, oldPath)) {
      return Optional.of(oldPath);
    }
    List<String> names = List.of(withoutCopySuffix(newPath).split("/", -1));
    int length =
        SourcePathFinder.commonSuffixLength(withoutCopySuffix(newPath), withoutCopySuffix(oldPath));
    // If the source has the old file, a new name in another directory may mean a rename.
    if (length == 0 || (isFile(oldPath) && !oldPath.equals(join(names, length)))) {
      return Optional.empty();
    }
    String commonEnd = join(names, length);
    return Stream.of(toPath(newName), newPath, commonEnd)
        .filter(this::isFile)
        .findFirst()
        .or(() ->
            Optional.of(commonEnd)
                .filter(path -> hasDirectory(ArchiveMemberPaths.topLevelDirectory(path))));
  }

  private boolean isCopyOf(String copy, String path) {
    boolean hasOwnSuffix =
        copy.startsWith(path + ".")
            && ArchiveMemberPaths.parent(copy).equals(ArchiveMemberPaths.parent(path));
    return !isFile(copy)
        && (withoutCopySuffix(copy).equals(path) || (hasOwnSuffix && isFile(path)));
  }

  private static String withoutCopySuffix(String path) {
    return COPY_SUFFIX_PATTERN.matcher(path).replaceFirst("");
  }

  private static String join(List<String> names, int lastCount) {
    return String.join("/", names.subList(names.size() - lastCount, names.size()));
  }

  private boolean isFile(String path) {
    return source.entries().containsKey(path);
  }

  /// @param directory ends with a slash, or is empty for a path without a directory
  private boolean hasDirectory(String directory) {
    return !directory.isEmpty()
        && !source.entries().subMap(directory, directory + Character.MAX_VALUE).isEmpty();
  }

  private static String withoutTopDirectory(String name) {
    return name.substring(name.indexOf('/') + 1);
  }
}
