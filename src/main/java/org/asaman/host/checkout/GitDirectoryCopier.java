package org.asaman.host.checkout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.host.event.ProgressListener;

/// Copies a `.git` directory for the build sandbox, without running git. Used if git is not
/// installed or cannot open the repository, and for untracked repositories inside the project.
///
/// Copies only safe files, such as objects and refs. Skips reflogs, hooks and `FETCH_HEAD`, because
/// they can contain credentials.
record GitDirectoryCopier(CheckoutFileCollector collector, ProgressListener listener) {
  private static final Pattern ALLOWED_FOLDERS =
      Pattern.compile("(objects|refs|modules|worktrees)(/.*)?|info");
  private static final Pattern ALLOWED_FILES =
      Pattern.compile(
          "HEAD|index|sharedindex\\.\\w+|shallow|packed-refs|refs/.*|info/(exclude|attributes|grafts)"
              + "|objects/(\\w\\w/\\w+|pack/[\\w-]+\\.(pack|idx)|info/alternates)"
              + "|worktrees/[^/]+/(HEAD|index|commondir)");

  /// Matches the folders in `.git` that hold only object data. They are skipped when checking
  /// whether a git directory contains credentials.
  private static final Pattern OBJECT_FOLDERS =
      Pattern.compile("objects/(\\w\\w|pack|info/commit-graphs?)|lfs/objects");

  private static final Pattern CREDENTIALS_PATTERN =
      Pattern.compile("(?i)//[^/@\\s]*@|\\[(http|credential)");

  /// Returns true if credentials must be removed from this folder before a build can read it.
  ///
  /// A folder named `.git` always needs this filtering. Other git directories (bare repositories)
  /// may be test data, so they are filtered only if they seem to contain credentials.
  static boolean needsFiltering(Path folder) throws IOException {
    return folder.endsWith(".git")
        || (isGitDirectory(folder) && mayContainCredentials(folder, folder));
  }

  /// Returns true if a file or folder in a git directory may contain credentials. Searches the
  /// config, reflogs, hooks and similar files. A file that is too large to search is assumed to
  /// contain credentials.
  private static boolean mayContainCredentials(Path gitDirectory, Path path) throws IOException {
    String relativePath = PortablePath.relativize(gitDirectory, path);
    if (!Files.isReadable(path) || OBJECT_FOLDERS.matcher(relativePath).matches()) {
      return false;
    }
    if (relativePath.equals("reftable")) {
      // Git's reftable format compresses the reflogs, so they cannot be searched. Assume that they
      // contain credentials.
      return true;
    }
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path child : listReadable(path)) {
        if (mayContainCredentials(gitDirectory, child)) {
          return true;
        }
      }
      return false;
    }
    return !ALLOWED_FILES.matcher(relativePath).matches()
        && (Files.size(path) >= SandboxGitDirectoryWriter.MAX_TEXT_BYTES
            || CREDENTIALS_PATTERN.matcher(SandboxGitDirectoryWriter.readTextOrEmpty(path)).find());
  }

  private static List<Path> listReadable(Path folder) throws IOException {
    return DirectoryLister.list(folder).stream().filter(Files::isReadable).toList();
  }

  private static boolean isGitDirectory(Path folder) {
    return Files.exists(folder.resolve("HEAD")) && Files.isDirectory(folder.resolve("objects"));
  }

  void copy(Path gitDirectory) throws IOException {
    if (Files.exists(gitDirectory.resolve("reftable"))) {
      listener.warn(
          Message.of(
                  "the build does not see " + collector.relativePath(gitDirectory),
                  Hint.of(
                      "if the build needs git, clone again with `git clone --ref-format=files`"))
              .withCause(
                  "the repository uses git's reftable format, which can contain credentials"));
      return;
    }
    collector.addFolder(gitDirectory.resolve("refs"));
    collector.addFolder(gitDirectory.resolve("objects"));
    Path config = gitDirectory.resolve("config");
    String text = Files.isReadable(config) ? SandboxGitDirectoryWriter.readTextOrEmpty(config) : "";
    collector.addText(config, GitConfigFilter.renderAllowed(GitConfigFilter.parse(text)));
    copyAllowedFiles(gitDirectory, gitDirectory);
  }

  private void copyAllowedFiles(Path gitDirectory, Path folder) throws IOException {
    for (Path path : listReadable(folder)) {
      if (collector.isTooLarge()) {
        return;
      }
      String relativePath = PortablePath.relativize(gitDirectory, path);
      if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        if (ALLOWED_FILES.matcher(relativePath).matches()) {
          collector.addFile(path, path);
        }
      } else if (relativePath.startsWith("modules/") && isGitDirectory(path)) {
        copy(path);
      } else if (ALLOWED_FOLDERS.matcher(relativePath).matches()) {
        copyAllowedFiles(gitDirectory, path);
      }
    }
  }
}
