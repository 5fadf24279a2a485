package org.asaman.engine.toolchain.platform;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.resource.Resource;

/// The names that a distribution gives to the packages that have what builds ask the system for.
///
/// @param distribution of the system that builds see; empty if it is not a known one
public record DistroPackageNames(Optional<Distribution> distribution) {
  /// What tells the distribution, the first that is there; larger files are none of that kind.
  private static final List<String> OS_RELEASE = List.of("/etc/os-release", "/usr/lib/os-release");

  private static final long MOST = 1 << 16;

  private static final Pattern ID =
      Pattern.compile("^(?:ID|ID_LIKE)=[\"']?([^\"'\n]*)", Pattern.MULTILINE);

  /// Reads the table when a hint first needs it.
  private static final class Rows {
    static final Map<String, List<String>> BY_NAME = byName();
  }

  /// The names for hermetic builds.
  public static final DistroPackageNames CONDA_FORGE =
      new DistroPackageNames(Optional.of(Distribution.CONDA_FORGE));

  /// What a build may miss; its names are in a column of the table.
  public enum Kind {
    HEADER("the header ", 3),
    LIBRARY("the library ", 4),
    DEPENDENCY("", 5),
    PROGRAM("the program ", 6);

    private final String words;
    private final int column;

    Kind(String words, int column) {
      this.words = words;
      this.column = column;
    }

    /// One of this kind, within a sentence.
    public String describe(String name) {
      return words + name;
    }

    /// The same without its name.
    public String noun() {
      return this == HEADER ? "a header" : this == PROGRAM ? "a program" : "the library";
    }

    private String key(String name) {
      return column + (this == DEPENDENCY ? name.toLowerCase(Locale.ROOT) : name);
    }
  }

  /// How packages are installed, the column of the table that names them, and what systems call
  /// themselves.
  enum Distribution {
    DEBIAN("apt install ", 0, "debian ubuntu"),
    FEDORA("dnf install ", 1, "fedora rhel centos"),
    ALPINE("apk add ", 2, "alpine"),
    CONDA_FORGE("", 7, "");

    private final String command;
    private final int column;
    private final String ids;

    Distribution(String command, int column, String ids) {
      this.command = command;
      this.column = column;
      this.ids = ids;
    }
  }

  /// The names of the distribution that a text such as `/etc/os-release` describes.
  public static DistroPackageNames of(String osRelease) {
    return new DistroPackageNames(
        ID.matcher(osRelease)
            .results()
            .flatMap(id -> Stream.of(id.group(1).split(" ", -1)))
            .flatMap(id ->
                Stream.of(Distribution.values())
                    .filter(one -> !id.isEmpty() && List.of(one.ids.split(" ", -1)).contains(id)))
            .findFirst());
  }

  /// The names of the distribution of the system that builds see.
  ///
  /// @param at where a path of that system is on this machine
  public static DistroPackageNames in(Function<String, Path> at) {
    for (Path file : OS_RELEASE.stream().map(at).toList()) {
      try {
        if (Files.isRegularFile(file) && Files.size(file) <= MOST) {
          return of(Files.readString(file, StandardCharsets.UTF_8));
        }
      } catch (IOException | UncheckedIOException _) {
        // A hint is no reason to fail.
      }
    }
    return of("");
  }

  /// How to get a newer Rust.
  public String rustHint(String version) {
    return equals(CONDA_FORGE)
        ? "pin it with asaman lock --upgrade; if conda-forge or your mirror has no newer one, take an older release of this package"
        : "add --toolchain rust="
            + version
            + " to asaman build or asaman lock, "
            + (distribution.equals(Optional.of(Distribution.DEBIAN))
                ? "apt install rustc-web cargo-web, or use rustup"
                : "or use rustup");
  }

  /// What to do if a build left out an extension module.
  public String moduleHint(String table) {
    return equals(CONDA_FORGE)
        ? "set libraries or environment in " + table
        : "run asaman lock --hermetic and build again";
  }

  /// What to install on a system that lacks something.
  public String hint(Kind kind, String name) {
    String what = kind.describe(name);

    return distribution
        .flatMap(system -> find(system, kind, name).map(found -> system.command + found))
        .map(command ->
            "it needs "
                + what
                + (find(Distribution.CONDA_FORGE, kind, name).isPresent()
                    ? "; get it with asaman lock --hermetic, or run"
                    : "")
                + ": "
                + command)
        .orElse(
            kind == Kind.PROGRAM
                ? "install " + what + " so that it is on PATH"
                : "install the development package "
                    + (kind == Kind.HEADER ? "that has " : "of ")
                    + what
                    + (kind == Kind.HEADER
                        ? "; if it is the project's own, its source distribution lacks it (MANIFEST.in)"
                        : ""));
  }

  /// The package of conda-forge that has a header, a library or a program.
  public static Optional<String> inCondaForge(Kind kind, String name) {
    return find(Distribution.CONDA_FORGE, kind, name);
  }

  /// The package that has it; of a header below several folders, the innermost that is listed.
  private static Optional<String> find(Distribution system, Kind kind, String name) {
    Optional<String> found =
        Optional.ofNullable(Rows.BY_NAME.get(kind.key(name)))
            .map(row -> row.get(system.column))
            .filter(listed -> !listed.equals("-"));
    int slash = name.lastIndexOf('/', name.length() - 2);
    return found.isEmpty() && kind == Kind.HEADER && slash > 0
        ? find(system, kind, name.substring(0, slash + 1))
        : found;
  }

  /// The rows of the table, each of as many columns.
  static List<List<String>> rows() {
    return Resource.lines("engine/platform/system-packages.tsv")
        .map(line -> List.of(line.split("\t", -1)))
        .toList();
  }

  private static Map<String, List<String>> byName() {
    Map<String, List<String>> found = new HashMap<>();
    for (List<String> row : rows()) {
      for (Kind kind : Kind.values()) {
        Stream.of(row.get(kind.column).split(" ", -1))
            .filter(name -> !name.equals("-"))
            .forEach(name -> found.put(kind.key(name), row));
      }
    }
    return found;
  }
}
