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

/// Copies history, names and index from a repository that git did not read for us: git is missing
/// or refuses it, or it is untracked.
///
/// Only known files are copied, because logs, hooks and `FETCH_HEAD` can hold a login too.
record GitDirectoryCopier(CheckoutSnapshot into, Consumer<ProgressEvent> events) {
  private static final Pattern FOLDERS =
      Pattern.compile("(objects|refs|modules|worktrees)(/.*)?|info");
  private static final Pattern FILES =
      Pattern.compile(
          "HEAD|index|sharedindex\\.\\w+|shallow|packed-refs|refs/.*|info/(exclude|attributes|grafts)"
              + "|objects/(\\w\\w/\\w+|pack/[\\w-]+\\.(pack|idx)|info/alternates)"
              + "|worktrees/[^/]+/(HEAD|index|commondir)");

  /// The folders with the content of files. They hold no settings and no logs.
  private static final Pattern OBJECTS =
      Pattern.compile("objects/(\\w\\w|pack|info/commit-graphs?)|lfs/objects");

  private static final Pattern LOGIN = Pattern.compile("(?i)//[^/@\\s]*@|\\[(http|credential)");

  /// A repository under another name than `.git` may be test data. It stays whole unless it can
  /// hold a login.
  static boolean isAt(Path folder) throws IOException {
    return folder.endsWith(".git") || (isRepository(folder) && canHoldLogin(folder, folder));
  }

  /// Searches the files that [#add] would leave out. One that is too large to search counts too.
  private static boolean canHoldLogin(Path repository, Path path) throws IOException {
    String name = PortablePath.between(repository, path);
    if (!Files.isReadable(path) || OBJECTS.matcher(name).matches()) {
      return false;
    }
    if (name.equals("reftable")) {
      return true; // its logs are compressed
    }
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path inner : readable(path)) {
        if (canHoldLogin(repository, inner)) {
          return true;
        }
      }
      return false;
    }
    return !FILES.matcher(name).matches()
        && (Files.size(path) >= SandboxGitDirectory.MOST_TEXT || LOGIN.matcher(SandboxGitDirectory.text(path)).find());
  }

  private static List<Path> readable(Path folder) throws IOException {
    return FolderListing.list(folder).stream().filter(Files::isReadable).toList();
  }

  private static boolean isRepository(Path folder) {
    return Files.exists(folder.resolve("HEAD")) && Files.isDirectory(folder.resolve("objects"));
  }

  private static String config(Path repository) throws IOException {
    Path file = repository.resolve("config");
    return Files.isReadable(file) ? SandboxGitDirectory.text(file) : "";
  }

  void add(Path repository) throws IOException {
    if (Files.exists(repository.resolve("reftable"))) {
      events.accept(
          new ProgressEvent.Warning(
              "the build does not see "
                  + into.name(repository)
                  + ", because its reftable can hold logins; if it needs it, use git clone --ref-format=files"));
      return;
    }
    into.folder(repository.resolve("refs"));
    into.folder(repository.resolve("objects"));
    into.text(
        repository.resolve("config"), GitConfigFilter.filtered(GitConfigFilter.parse(config(repository))));
    addFiles(repository, repository);
  }

  private void addFiles(Path repository, Path folder) throws IOException {
    for (Path path : readable(folder)) {
      if (into.isTooLarge()) {
        return;
      }
      String name = PortablePath.between(repository, path);
      if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        if (FILES.matcher(name).matches()) {
          into.file(path, path);
        }
      } else if (name.startsWith("modules/") && isRepository(path)) {
        add(path);
      } else if (FOLDERS.matcher(name).matches()) {
        addFiles(repository, path);
      }
    }
  }
}
