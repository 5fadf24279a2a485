package org.asaman.engine.host.cache;

import org.asaman.engine.host.files.FileOwnership;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.files.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;

/// The folder of a store: marked, so that no other is taken for one, and its user's alone, as
/// whoever can write there decides what builds give.
///
/// @param root where it is, without links
/// @param exposed for a new store the folder, if any, in which others can put another in its place
record CacheDirectoryGuard(Path root, Optional<Path> exposed) {
  /// As <https://bford.info/cachedir/> has it, and backups know.
  private static final String TAG = "CACHEDIR.TAG";

  private static final String MARK =
      """
      Signature: 8a477f597d28d172789f06886806bc55
      # This folder is a store of asaman. Delete it as a whole, when no asaman runs.
      """;

  /// The store inside an unmarked cache of the first version. Builds and other users could write to
  /// that cache, and it may share its folder with other files: nothing of it is used or deleted.
  private static final String INSIDE_OLD = "v2";

  private static final Set<String> NOTHING = Set.of("lost+found", ".gitkeep");

  private static final List<String> PARTS =
      List.of("ac", "cas", "git", "logs", "roots", CacheStore.SAVED, "tmp", "trees", "uv");

  /// Makes a store of a folder that is empty or not there; any other must be one.
  static CacheDirectoryGuard open(Path named) throws IOException {
    String another = "choose a new folder with --cache-dir or XDG_CACHE_HOME";
    require(
        !Files.isSymbolicLink(named) || FileOwnership.isTrusted(named),
        named,
        "it is another user's link",
        another);
    Path root = FilePermissions.privateFolders(named).toRealPath();
    require(FileOwnership.isOwn(root), named, "it belongs to another user", another);
    boolean isNew = isEmpty(root);
    if (isNew) {
      FilePermissions.set(root, FilePermissions.PRIVATE);
    }
    if (isNew && isEmpty(root)) { // nobody else can have put anything there since
      AtomicFile.write(root.resolve(TAG), out -> out.write(MARK.getBytes(StandardCharsets.UTF_8)));
    }
    if (!isMarked(root) && isOld(root)) {
      if (holdsOnly(root, PARTS::contains)) {
        FilePermissions.set(root, FilePermissions.PRIVATE);
      }
      return open(root.resolve(INSIDE_OLD));
    }
    require(isMarked(root), named, "it is not empty, and asaman did not make it", another);
    require(
        !FileOwnership.othersMayWrite(root),
        named,
        "other users can write to it",
        "if you trust them, run chmod go-w " + root + "; else " + another);
    FilePermissions.set(root, FilePermissions.PRIVATE);
    for (String part : PARTS) {
      Path folder = FilePermissions.privateFolders(root.resolve(part));
      require(
          Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS),
          named,
          part + " in it is a link",
          another);
    }
    return new CacheDirectoryGuard(root, isNew ? exposed(root) : Optional.empty());
  }

  /// What another run has only begun to write does not count, nor what disks and checkouts have in
  /// folders that are meant to be empty.
  private static boolean isEmpty(Path root) throws IOException {
    return holdsOnly(root, name -> name.startsWith(AtomicFile.TEMPORARY));
  }

  private static boolean holdsOnly(Path root, Predicate<String> names) throws IOException {
    try (Stream<Path> entries = Files.list(root)) {
      return entries
          .map(entry -> String.valueOf(entry.getFileName()))
          .allMatch(names.or(NOTHING::contains));
    }
  }

  /// Whether it is or was a cache of the first version, which made each part when it needed it.
  private static boolean isOld(Path root) throws IOException {
    Path tmp = root.resolve("tmp");
    return Stream.of("ac", "cas", "tmp").map(root::resolve).filter(Files::isDirectory).count() > 1
        || (Files.isDirectory(tmp)
            && isEmpty(tmp)
            && holdsOnly(root, Set.of("tmp", INSIDE_OLD)::contains))
        || isMarked(root.resolve(INSIDE_OLD));
  }

  private static boolean isMarked(Path root) throws IOException {
    Path tag = root.resolve(TAG);
    return Files.isRegularFile(tag) && Files.readString(tag).equals(MARK);
  }

  private static Optional<Path> exposed(Path root) throws IOException {
    for (Path above = root.getParent(); above != null; above = above.getParent()) {
      if (FileOwnership.othersMayRenameIn(above)) {
        return Optional.of(above);
      }
    }
    return Optional.empty();
  }

  private static void require(boolean safe, Path named, String otherwise, String hint) {
    if (!safe) {
      throw AsamanException.badFile(named, "cannot be used as the cache (" + otherwise + ")", hint);
    }
  }
}
