package org.asaman.engine.frontend;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.platform.SystemPackages;
import org.asaman.engine.platform.SystemPackages.Kind;
import org.asaman.engine.store.Resource;
import org.asaman.formats.requirements.Version;

/// A way to recognise why a build failed: a line of its log, or two that were one before a tool
/// wrapped them. `log-causes.tsv` lists them and tells what they are made of.
record LogCause(String kind, Pattern line, String names) {
  static final List<LogCause> ALL =
      Resource.text(LogCause.class, "log-causes.tsv")
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split("\t", -1))
          .map(row -> new LogCause(row[0], Pattern.compile(row[1]), row[2]))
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

  /// With setuptools, CFLAGS replaces these options of Python.
  private static final String USUAL_FLAGS = "-O2 -fwrapv -DNDEBUG ";

  /// Who says which build tools there are: a package, the user's project, or the interpreter's own.
  enum Tools {
    PACKAGE,
    PROJECT,
    INTERPRETER
  }

  /// What to do where line `at` of a log matches.
  String hint(
      Matcher match,
      List<String> log,
      int at,
      SystemPackages system,
      Tools tools,
      UnaryOperator<String> advice) {
    String named = match.groupCount() > 0 ? names.replace("$1", match.group(1)) : names;
    return switch (kind) {
      case "do" -> named;
      case "requires" ->
          "the build needs " + named + undeclared(tools, advice, "[\"" + named + "\"]");
      case "module" ->
          "the build imports the module "
              + named
              + undeclared(tools, advice, "[\"...\"]  # the project that has " + named);
      case "fetch" -> download(advice, match.groupCount() > 0 ? named : wanted(log, at));
      case "network" -> download(advice, named);
      case "version" ->
          tools == Tools.PROJECT
              ? "the build asks git for its version; commit and tag the project, or set SETUPTOOLS_SCM_PRETEND_VERSION"
              : "the build asks git for its version; build the source distribution of the index, or"
                  + " name the version"
                  + advice.apply("environment = { SETUPTOOLS_SCM_PRETEND_VERSION = \"X.Y\" }");
      case "strict" ->
          "since version 14, GCC refuses this old C code ("
              + named
              + ")"
              + advice.apply("environment = { CFLAGS = \"" + USUAL_FLAGS + "-fpermissive\" }");
      case "wrap" ->
          download(advice, named)
              + "\n  # Or else run asaman lock --hermetic --upgrade, which pins what Meson's .wrap files name.";
      case "flag" ->
          "the build needs the compiler option "
              + named
              + advice.apply(
                  "environment = { CFLAGS = \"%1$s\", CXXFLAGS = \"%1$s\" }"
                      .formatted(USUAL_FLAGS + named));
      case "rust" -> newerRust(log, system);
      default -> system.hint(Kind.valueOf(kind.toUpperCase(Locale.ROOT)), named, advice);
    };
  }

  private static String undeclared(Tools tools, UnaryOperator<String> advice, String wanted) {
    return switch (tools) {
      case PACKAGE ->
          ", which the package does not declare" + advice.apply("extra-build-requires = " + wanted);
      case PROJECT ->
          ", which the project does not declare: add it to 'requires' in [build-system]";
      case INTERPRETER ->
          ", and --no-isolation installs no build tools; install it, or leave that option out";
    };
  }

  private static String download(UnaryOperator<String> advice, String what) {
    String cause = "the build downloads " + what + ", and builds have no network";
    boolean named = what.contains("://") && !what.matches(".*\\.git/?");
    return cause
        + advice.apply(
            "sources = [{ to = \"where the build looks for it\", url = \""
                + (named ? what : "the address of its archive")
                + "\", hashes = { sha256 = \"its hash\" } }]"
                + (named
                    ? ""
                    : "\n# Or else allow-network = true, and nobody checks what it downloads."));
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

  private static String newerRust(List<String> log, SystemPackages system) {
    String needed =
        all(log, NEEDS_RUST).max(Comparator.comparing(Version::parse)).orElse(MODERN_RUST);
    Optional<String> has = all(log, HAS_RUST).reduce((_, last) -> last);
    return "it needs Rust "
        + needed
        + " or newer"
        + has.map(version -> ", and " + version + " is installed").orElse("")
        + ": "
        + system.rustHint(needed);
  }

  private static Stream<String> all(List<String> log, Pattern pattern) {
    return log.stream()
        .flatMap(line -> pattern.matcher(line).results())
        .map(match -> match.group(1));
  }
}
