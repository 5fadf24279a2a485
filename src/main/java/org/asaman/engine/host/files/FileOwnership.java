package org.asaman.engine.host.files;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.Objects;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.ConfigReader;
import org.asaman.formats.problem.AsamanException;
import org.jspecify.annotations.Nullable;

/// Whose files are, and who else may write, where users share a machine. Where a file system knows
/// no owners, everything is this user's alone.
///
/// A link is judged by its own owner, not by that of what it leads to.
public final class FileOwnership {
  private static final int STICKY = 01000;

  private FileOwnership() {}

  /// The settings beside a file that the user named, unless a stranger put them there.
  public static Config settings(Path named) {
    return ConfigReader.readForInput(named, found -> require(found, named));
  }

  /// The settings in a project's folder.
  public static Config settingsIn(Path folder) {
    return ConfigReader.readFromFolder(folder, found -> require(found, folder));
  }

  /// The settings beside a file, with the findings that the project accepts.
  public static Config settingsToVerify(Path named) {
    Config config = settings(named);
    Path file = AcceptedFindingsFile.pathFor(named);
    if (Files.exists(file)) {
      require(file, named);
    }
    return config.withVerify(config.verify().withAcceptedFindings(AcceptedFindingsFile.read(file).findings()));
  }

  /// Refuses a file that somebody put where this user looks for it, who is neither this user, root
  /// nor the owner of what was named.
  ///
  /// Owners are looked at only in folders such as `/tmp`, where others may write and the sticky bit
  /// keeps them from exchanging what is there. In any other folder that they may write to, they
  /// could exchange what was named too; and there people share their work.
  ///
  /// @param named what the user named: a file beside this one or elsewhere, or the folder of it
  public static void require(Path file, Path named) {
    Path start = file.toAbsolutePath().normalize();
    Path end = named.toAbsolutePath().normalize();
    try {
      for (Path each = start; each != null && !end.startsWith(each); each = each.getParent()) {
        if (isSticky(each.getParent())) {
          requireOwner(file, each, named);
        }
      }
      if (isSticky(start.getParent()) && !Files.isSymbolicLink(start) && othersMayWrite(start)) {
        // It may be a link to a file of its owner's, made by somebody else.
        throw AsamanException.badFile(
            file,
            "other users can write to it and to its folder",
            "if you trust it, run chmod go-w " + file);
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  private static void requireOwner(Path file, Path each, Path named) throws IOException {
    if (!isTrusted(each) && !owner(each).equals(owner(named))) {
      String above =
          each.equals(file.toAbsolutePath().normalize()) ? "" : "lies in " + each + ", which ";
      throw AsamanException.badFile(
          file,
          above + "belongs to " + owner(each).getName() + ", not to you or the owner of " + named,
          "copy what you trust into a folder of your own");
    }
  }

  /// Whether others may write to a folder, but not exchange what is in it.
  private static boolean isSticky(@Nullable Path folder) throws IOException {
    return folder != null
        && othersMayWrite(folder)
        && ((int) Files.getAttribute(folder, "unix:mode") & STICKY) != 0;
  }

  public static boolean isOwn(Path path) throws IOException {
    return !areKnown(path) || owner(path).equals(FilePermissions.user());
  }

  /// Whether it is this user's or root's. Root is who owns `/`: in a user namespace it has another
  /// number.
  public static boolean isTrusted(Path path) throws IOException {
    return isOwn(path)
        || owner(path).equals(owner(Objects.requireNonNull(path.toAbsolutePath().getRoot())));
  }

  /// Whether somebody else may write to a folder. A group with its owner's name is nobody else.
  public static boolean othersMayWrite(Path folder) throws IOException {
    if (!areKnown(folder)) {
      return false;
    }
    PosixFileAttributes attributes = Files.readAttributes(folder, PosixFileAttributes.class);
    return attributes.permissions().contains(PosixFilePermission.OTHERS_WRITE)
        || (attributes.permissions().contains(PosixFilePermission.GROUP_WRITE)
            && !attributes.group().getName().equals(attributes.owner().getName()));
  }

  /// Whether somebody else may put another thing in the place of what lies in a folder.
  public static boolean othersMayRenameIn(Path folder) throws IOException {
    return !isTrusted(folder) || (othersMayWrite(folder) && !isSticky(folder));
  }

  private static boolean areKnown(Path path) {
    return path.getFileSystem().equals(FileSystems.getDefault())
        && path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private static UserPrincipal owner(Path path) throws IOException {
    return Files.getOwner(path, LinkOption.NOFOLLOW_LINKS);
  }
}
