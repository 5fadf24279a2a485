package org.asaman.engine.build.frontend;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.platform.DistroPackageNames;
import org.asaman.engine.toolchain.platform.DistroPackageNames.Kind;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.resource.Resource;

/// A way to recognise why a build failed: a line of its log, or two that were one before a tool
/// wrapped them. `log-causes.tsv` lists them and tells what they are made of.
record BuildFailurePattern(String kind, Pattern line, String names) {
  static final List<BuildFailurePattern> ALL =
      Resource.lines("engine/frontend/log-causes.tsv")
          .map(line -> line.split("\t", -1))
          .map(row -> new BuildFailurePattern(row[0], Pattern.compile(row[1]), row[2]))
          .toList();

  /// So many lines around a failed download are searched for what was to be downloaded.
  private static final int NEAR = 20;

  private static final Pattern ADDRESS =
      Pattern.compile(
          "((?:https?|git|ftp)://[^ '\"<>,;)\\]]+?(?:\\.tar\\.[a-z0-9]+|\\.tgz|\\.zip|\\.tar|\\.git|\\.whl|\\.crate))(?![A-Za-z0-9])");
  private static final Pattern FILE = Pattern.compile("for file: \\[(?:[^\\]]*/)?([^/\\]]+)\\]");
  private static final Pattern SUBPROJECT = Pattern.compile("Subproject ([^ ]+) is buildable: NO");
  private static final Pattern HOST =
      Pattern.compile("resolve host(?: address)?:? [‘'\"]?([A-Za-z0-9.-]+\\.[A-Za-z0-9-]+)");

  private static final String RUST = "([0-9]{1,4}\\.[0-9]{1,6}(?:\\.[0-9]{1,6})?)";
  private static final Pattern HAS_RUST =
      Pattern.compile(
          "(?:rustc (?=[0-9.][^ ]*+ is not supported)|rustc version is |Cargo \\()" + RUST);
  private static final Pattern NEEDS_RUST = Pattern.compile("requires rustc " + RUST);

  /// The first Rust that reads the edition 2024 and version 4 of Cargo.lock.
  private static final String MODERN_RUST = "1.85";

  /// What to do where line `at` of a log matches.
  BuildFailureHint hint(Matcher match, List<String> log, int at, BuildFixAdvisor advisor) {
    String found = match.groupCount() > 0 ? match.group(1) : "";
    String named = match.groupCount() > 0 ? names.replace("$1", found) : names;
    return switch (kind) {
      case "do" -> BuildFailureHint.of(named);
      case "requires" -> advisor.undeclared(named);
      case "bound" -> advisor.bound(Requirement.parse(names));
      case "older" -> advisor.older(names);
      case "link" -> advisor.link(names);
      case "folder" -> advisor.headers(found, names);
      case "fetch" -> download(advisor, match.groupCount() > 0 ? named : wanted(log, at), "");
      case "network" -> download(advisor, named, "");
      case "wrap" ->
          download(
              advisor,
              named,
              "run asaman lock --hermetic --upgrade, which pins what Meson's .wrap files name, or ");
      case "file" -> advisor.file(found);
      case "variable" -> advisor.unsetVariable(found, names);
      case "version" -> advisor.version();
      case "strict" ->
          advisor.flags("since version 14, GCC refuses this old C code", "-fpermissive", "CFLAGS");
      case "cflag" ->
          advisor.flags("the build needs the compiler option " + names, names, "CFLAGS");
      case "flag" ->
          advisor.flags(
              "the build needs the compiler option " + names, names, "CFLAGS", "CXXFLAGS");
      case "cmake" ->
          advisor.variable(
              "since version 4, CMake refuses this old project",
              "CMAKE_POLICY_VERSION_MINIMUM",
              "3.5");
      case "rust" -> BuildFailureHint.of(newerRust(log, advisor.system()));
      default -> advisor.missing(Kind.valueOf(kind.toUpperCase(Locale.ROOT)), named);
    };
  }

  private static BuildFailureHint download(BuildFixAdvisor advisor, String what, String otherwise) {
    return BuildFailureHint.of(
        "the build downloads "
            + what
            + ", and builds have no network; "
            + otherwise
            + "supply that with the setting 'sources' in "
            + advisor.table());
  }

  private static String wanted(List<String> log, int at) {
    return near(ADDRESS, log, at)
        .or(() -> near(FILE, log, at).map(file -> "a file " + file))
        .or(() -> near(SUBPROJECT, log, at).map(name -> "the subproject " + name))
        .or(() -> near(HOST, log, at).map(host -> "something from " + host))
        .orElse("something");
  }

  /// What the nearest line names that names any, the failure's own first.
  private static Optional<String> near(Pattern pattern, List<String> log, int at) {
    return IntStream.rangeClosed(0, NEAR)
        .flatMap(distance -> IntStream.of(at - distance, at + distance))
        .filter(i -> i >= 0 && i < log.size())
        .mapToObj(log::get)
        .flatMap(line -> all(List.of(line), pattern))
        .findFirst();
  }

  private static String newerRust(List<String> log, DistroPackageNames system) {
    String needed =
        all(log, NEEDS_RUST).max(Comparator.comparing(Version::parse)).orElse(MODERN_RUST);
    Optional<String> has = all(log, HAS_RUST).reduce((_, last) -> last);
    return "it needs Rust "
        + needed
        + " or newer"
        + has.map(version -> ", and " + version + " is installed").orElse("")
        + ": "
        + system.rustUpgradeHint(needed);
  }

  private static Stream<String> all(List<String> log, Pattern pattern) {
    return log.stream()
        .flatMap(line -> pattern.matcher(line).results())
        .map(match -> match.group(1));
  }
}
