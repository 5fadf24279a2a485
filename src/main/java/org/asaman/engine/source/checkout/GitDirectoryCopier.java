package org.asaman.engine.source.checkout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.formats.project.FolderListing;
import org.asaman.formats.requirements.PortablePath;

/// Copies the objects, refs and index of a git directory into a snapshot without running git. This
/// is used if git is missing or rejects the repository, and for untracked nested repositories.
///
/// Only allowlisted files are copied, because reflogs, hooks and `FETCH_HEAD` can contain
/// credentials, just like the config.
record GitDirectoryCopier(CheckoutSnapshot snapshot, Consumer<ProgressEvent> listener) {
  private static final Pattern ALLOWED_FOLDERS =
      Pattern.compile("(objects|refs|modules|worktrees)(/.*)?|info");
  private static final Pattern ALLOWED_FILES =
      Pattern.compile(
          "HEAD|index|sharedindex\\.\\w+|shallow|packed-refs|refs/.*|info/(exclude|attributes|grafts)"
              + "|objects/(\\w\\w/\\w+|pack/[\\w-]+\\.(pack|idx)|info/alternates)"
              + "|worktrees/[^/]+/(HEAD|index|commondir)");

  /// Folders that hold only object data. They have no config or reflogs, so they are not searched
  /// for credentials.
  private static final Pattern OBJECT_FOLDERS =
      Pattern.compile("objects/(\\w\\w|pack|info/commit-graphs?)|lfs/objects");

  private static final Pattern CREDENTIALS_PATTERN =
      Pattern.compile("(?i)//[^/@\\s]*@|\\[(http|credential)");

  /// Returns true if `folder` is a git directory that must be filtered by [#copy]. A repository
  /// that is not named `.git` may be test data, so it is filtered only if it may contain
  /// credentials.
  static boolean needsFiltering(Path folder) throws IOException {
    return folder.endsWith(".git")
        || (isGitDirectory(folder) && mayContainCredentials(folder, folder));
  }

  /// Searches the files that [#copy] would omit for credentials. A file that is too large to search
  /// is assumed to contain some.
  private static boolean mayContainCredentials(Path gitDirectory, Path path) throws IOException {
    String relativePath = PortablePath.relativize(gitDirectory, path);
    if (!Files.isReadable(path) || OBJECT_FOLDERS.matcher(relativePath).matches()) {
      return false;
    }
    if (relativePath.equals("reftable")) {
      return true; // A reftable's reflogs are compressed, so they cannot be searched.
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
        && (Files.size(path) >= SandboxGitDirectory.MAX_TEXT_BYTES
            || CREDENTIALS_PATTERN.matcher(SandboxGitDirectory.readTextOrEmpty(path)).find());
  }

  private static List<Path> listReadable(Path folder) throws IOException {
    return FolderListing.list(folder).stream().filter(Files::isReadable).toList();
  }

  private static boolean isGitDirectory(Path folder) {
    return Files.exists(folder.resolve("HEAD")) && Files.isDirectory(folder.resolve("objects"));
  }

  private static String readConfig(Path gitDirectory) throws IOException {
    Path file = gitDirectory.resolve("config");
    return Files.isReadable(file) ? SandboxGitDirectory.readTextOrEmpty(file) : "";
  }

  void copy(Path gitDirectory) throws IOException {
    if (Files.exists(gitDirectory.resolve("reftable"))) {
      listener.accept(
          new ProgressEvent.Warning(
              "the build does not see "
                  + snapshot.relativePath(gitDirectory)
                  + ", because its reftable can hold logins; if it needs it, use git clone --ref-format=files"));
      return;
    }
    snapshot.addFolder(gitDirectory.resolve("refs"));
    snapshot.addFolder(gitDirectory.resolve("objects"));
    snapshot.addText(
        gitDirectory.resolve("config"),
        GitConfigFilter.renderAllowed(GitConfigFilter.parse(readConfig(gitDirectory))));
    copyAllowedFiles(gitDirectory, gitDirectory);
  }

  private void copyAllowedFiles(Path gitDirectory, Path folder) throws IOException {
    for (Path path : listReadable(folder)) {
      if (snapshot.isTooLarge()) {
        return;
      }
      String relativePath = PortablePath.relativize(gitDirectory, path);
      if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        if (ALLOWED_FILES.matcher(relativePath).matches()) {
          snapshot.addFile(path, path);
        }
      } else if (relativePath.startsWith("modules/") && isGitDirectory(path)) {
        copy(path);
      } else if (ALLOWED_FOLDERS.matcher(relativePath).matches()) {
        copyAllowedFiles(gitDirectory, path);
      }
    }
  }
}
