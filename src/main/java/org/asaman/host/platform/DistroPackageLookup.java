package org.asaman.host.platform;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.resource.ClasspathResources;

/// Finds the OS package that provides a header, library or program. After a failed build, asaman
/// uses it to suggest what to install.
///
/// @param distribution the Linux distribution, such as Debian; empty if it is not recognized
public record DistroPackageLookup(Optional<Distribution> distribution) {
  /// The files that identify the Linux distribution, in lookup order.
  private static final List<String> OS_RELEASE_PATHS =
      List.of("/etc/os-release", "/usr/lib/os-release");

  /// A larger file cannot be a valid `os-release` file, and is ignored.
  private static final long MAX_OS_RELEASE_BYTES = 1 << 16;

  private static final Pattern DISTRO_ID_PATTERN =
      Pattern.compile("^(?:ID|ID_LIKE)=[\"']?([^\"'\n]*)", Pattern.MULTILINE);

  private static final Hint HERMETIC_LOCK_HINT =
      Hint.command(
          "to use compilers and libraries from conda-forge in the next build, run",
          "asaman",
          "lock",
          "--hermetic");

  /// Loads `system-packages.tsv` on first use.
  private static final class TableHolder {
    static final Map<String, List<String>> ENTRIES_BY_KEY = indexEntries();
  }

  /// The package names for `--hermetic` builds, which get their libraries from conda-forge instead
  /// of a Linux distribution.
  public static final DistroPackageLookup CONDA_FORGE =
      new DistroPackageLookup(Optional.of(Distribution.CONDA_FORGE));

  /// A kind of system dependency that a build may lack. Each kind has a column in
  /// `system-packages.tsv`.
  public enum Kind {
    HEADER("the header ", 3),
    LIBRARY("the library ", 4),
    DEPENDENCY("", 5),
    PROGRAM("the program ", 6);

    private final String messagePrefix;
    private final int column;

    Kind(String messagePrefix, int column) {
      this.messagePrefix = messagePrefix;
      this.column = column;
    }

    /// Returns a phrase for messages, such as "the header zlib.h".
    public String describe(String name) {
      return messagePrefix + name;
    }

    /// Returns the wording for this kind in messages, such as "a header" in "the build needs a
    /// header of zlib".
    public String noun() {
      return this == HEADER ? "a header" : this == PROGRAM ? "a program" : "the library";
    }

    private String lookupKey(String name) {
      return column + (this == DEPENDENCY ? name.toLowerCase(Locale.ROOT) : name);
    }
  }

  /// A distribution family, with its install command, its column in `system-packages.tsv` and its
  /// os-release IDs.
  enum Distribution {
    DEBIAN("apt install ", 0, "debian ubuntu"),
    FEDORA("dnf install ", 1, "fedora rhel centos"),
    ALPINE("apk add ", 2, "alpine"),
    CONDA_FORGE("", 7, "");

    private final String installCommand;
    private final int column;
    private final String osReleaseIds;

    Distribution(String installCommand, int column, String osReleaseIds) {
      this.installCommand = installCommand;
      this.column = column;
      this.osReleaseIds = osReleaseIds;
    }
  }

  /// Identifies the distribution from the contents of `/etc/os-release`.
  public static DistroPackageLookup fromOsRelease(String osRelease) {
    return new DistroPackageLookup(
        DISTRO_ID_PATTERN
            .matcher(osRelease)
            .results()
            .flatMap(id -> Stream.of(id.group(1).split(" ", -1)))
            .flatMap(id ->
                Stream.of(Distribution.values())
                    .filter(distro ->
                        !id.isEmpty() && List.of(distro.osReleaseIds.split(" ", -1)).contains(id)))
            .findFirst());
  }

  /// Detects the distribution that builds run on by reading its os-release file.
  ///
  /// @param toHostPath maps a path in the build's file system to a path on the host
  public static DistroPackageLookup detect(Function<String, Path> toHostPath) {
    for (Path file : OS_RELEASE_PATHS.stream().map(toHostPath).toList()) {
      try {
        if (Files.isRegularFile(file) && Files.size(file) <= MAX_OS_RELEASE_BYTES) {
          return fromOsRelease(Files.readString(file, StandardCharsets.UTF_8));
        }
      } catch (IOException | UncheckedIOException _) {
        // Ignore an unreadable file, since the distribution is needed only for hints.
      }
    }
    return fromOsRelease("");
  }

  /// Returns hints on how to get a newer Rust version.
  public Hint[] rustUpgradeHints(String version) {
    if (equals(CONDA_FORGE)) {
      return new Hint[] {
        SyncedProjectHints.syncOrLock("to lock a newer Rust, run", "--upgrade"),
        Hint.of(
            "if conda-forge or your mirror has no newer Rust, use an older version of the package")
      };
    }
    List<Hint> hints = new ArrayList<>();
    hints.add(Hint.of("install a newer Rust with rustup"));
    hints.add(
        SyncedProjectHints.unlessSynced(
            "or pass `--toolchain rust=" + version + "` to `asaman build` or `asaman lock`"));
    if (distribution.equals(Optional.of(Distribution.DEBIAN))) {
      hints.add(Hint.command("or run as root", "apt", "install", "rustc-web", "cargo-web"));
    }
    return hints.toArray(Hint[]::new);
  }

  /// Returns a hint for a build whose wheel lacks an extension module.
  ///
  /// @param settingsHint the hint for a build that gets its libraries from conda-forge
  public Hint missingExtensionHint(Hint settingsHint) {
    return equals(CONDA_FORGE) ? settingsHint : HERMETIC_LOCK_HINT;
  }

  /// Returns hints on how to install a missing header, library or program. The caller names it in
  /// the message's cause.
  public Hint[] installHints(Kind kind, String name) {

    Optional<String> command =
        distribution.flatMap(
            distro -> findPackage(distro, kind, name).map(distro.installCommand::concat));
    List<Hint> hints = new ArrayList<>();
    if (command.isPresent()) {
      hints.add(Hint.command("to install it, run as root", List.of(command.get().split(" ", -1))));
      if (findCondaPackage(kind, name).isPresent()) {
        hints.add(HERMETIC_LOCK_HINT);
      }
    } else if (kind == Kind.PROGRAM) {
      hints.add(Hint.of("install that program, and make sure it is on PATH"));
    } else if (kind == Kind.HEADER) {
      hints.add(Hint.of("install the system package that provides it (usually *-dev or *-devel)"));
      hints.add(Hint.of("if it is the project's own header, add it to the sdist with MANIFEST.in"));
    } else {
      hints.add(Hint.of("install its development package with your system's package manager"));
    }
    return hints.toArray(Hint[]::new);
  }

  /// Returns the conda-forge package that provides a header, library or program.
  public static Optional<String> findCondaPackage(Kind kind, String name) {
    return findPackage(Distribution.CONDA_FORGE, kind, name);
  }

  /// Looks up in `system-packages.tsv` which distro package provides a dependency, such as a
  /// header. If the header `a/b/c.h` is not listed, tries its folders: `a/b/`, then `a/`.
  private static Optional<String> findPackage(Distribution distro, Kind kind, String name) {
    Optional<String> packageName =
        Optional.ofNullable(TableHolder.ENTRIES_BY_KEY.get(kind.lookupKey(name)))
            .map(entry -> entry.get(distro.column))
            .filter(cell -> !cell.equals("-"));
    int slash = name.lastIndexOf('/', name.length() - 2);
    return packageName.isEmpty() && kind == Kind.HEADER && slash > 0
        ? findPackage(distro, kind, name.substring(0, slash + 1))
        : packageName;
  }

  /// Reads the lines of `system-packages.tsv`, which all have the same number of columns.
  static List<List<String>> readEntries() {
    return ClasspathResources.lines("engine/platform/system-packages.tsv")
        .map(line -> List.of(line.split("\t", -1)))
        .toList();
  }

  private static Map<String, List<String>> indexEntries() {
    Map<String, List<String>> entriesByKey = new HashMap<>();
    for (List<String> entry : readEntries()) {
      for (Kind kind : Kind.values()) {
        Stream.of(entry.get(kind.column).split(" ", -1))
            .filter(name -> !name.equals("-"))
            .forEach(name -> entriesByKey.put(kind.lookupKey(name), entry));
      }
    }
    return entriesByKey;
  }
}
