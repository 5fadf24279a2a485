package org.asaman.build.steps.check;

import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.platform.DistroPackageLookup;
import org.asaman.host.sdist.SourceTextFileReader;

/// Finds optional programs, which a build skips if they are missing. For example, many build
/// scripts leave out their translations if `msgfmt` is missing.
///
/// The log and the scripts are untrusted, so only programs in asaman's own table are reported.
final class OptionalProgramFinder {
  private static final int MAX_LOG_CHARS = 1 << 20;
  private static final int MAX_LINE_LENGTH = 300;

  /// Matches the build scripts in a project's top directories.
  private static final Pattern SCRIPT_PATTERN =
      Pattern.compile(
          "([^/]+/)?([^/]*(setup|build|hook|backend)[^/]*\\.py|meson\\.build|CMakeLists\\.txt)");

  /// Matches a call that looks for a program or starts it, such as `shutil.which("msgfmt")`.
  private static final Pattern CALL_PATTERN =
      Pattern.compile(
          "(?:which|find_executable|find_program|call|check_output|run|Popen|system|spawn)"
              + "\\(\\s*\\[?\\s*f?['\"]([\\w.+-]{2,40})");

  private static final String NAME_REGEX = "(?<![\\w./-])(\\w[\\w+-]{0,40}+)(?![/-]|\\.\\w)";

  /// The ways in which a log says that a program is missing. Each captures the program's name.
  private static final List<Pattern> ABSENCE_PATTERNS =
      Stream.of(
              NAME_REGEX
                  + "['`\"]?:? (?:(?:executable|program|command|binary|tool) )?(?:is |was |could )?"
                  + "(?:not (?:be )?(?:found|installed|available)|missing(?:[,.;]|$)|found: NO)",
              "(?:not|n't|unable to) (?:find|run) (?:the )?(?:program |executable )?['`\"]?"
                  + NAME_REGEX,
              "No such file or directory: '" + NAME_REGEX + "'")
          .map(regex -> Pattern.compile(regex, Pattern.CASE_INSENSITIVE))
          .toList();

  /// Programs that are never reported as missing. Tools such as git add no files to a wheel. A
  /// missing compiler is harmless too: the build probes several names until it finds one.
  private static final Set<String> IGNORED_PROGRAMS =
      Set.of(
          "git",
          "curl",
          "pkg-config",
          "pkgconfig",
          "zip",
          "patch",
          "gcc",
          "g++",
          "cc",
          "c++",
          "clang",
          "clang++");

  /// Build scripts often use these programs only for a README, or when they make a release.
  private static final Set<String> DOCUMENTATION_PROGRAMS =
      Set.of("pandoc", "doxygen", "dot", "help2man", "makeinfo");

  private static final Pattern DOCUMENTATION_PATTERN =
      Pattern.compile("\\.(html|pdf|info|[1-9])(\\.gz)?$");

  private OptionalProgramFinder() {}

  /// Returns true if `program` could have created one of `paths`. A documentation tool such as
  /// pandoc can create only documents. Any other program can create any file.
  static boolean mayCreate(String program, List<String> paths) {
    return !DOCUMENTATION_PROGRAMS.contains(program)
        || paths.stream().anyMatch(DOCUMENTATION_PATTERN.asPredicate());
  }

  /// Returns the programs that the log of a successful build reports as missing.
  static Stream<String> findInLog(String log) {
    return log.substring(0, Math.min(log.length(), MAX_LOG_CHARS))
        .lines()
        .filter(line -> line.length() <= MAX_LINE_LENGTH)
        .flatMap(
            line -> ABSENCE_PATTERNS.stream().flatMap(pattern -> pattern.matcher(line).results()))
        .map(match -> match.group(1))
        .filter(OptionalProgramFinder::isKnownProgram);
  }

  /// Returns the programs that a package's build scripts look for or start.
  static Stream<String> findInScripts(SourcePackage source, DiskCacheStore store) {
    Set<String> names = new TreeSet<>();
    source.readTextFiles(
        new SourceTextFileReader(
            SCRIPT_PATTERN.asMatchPredicate(), (_, text) -> findInScript(text).forEach(names::add)),
        store);
    return names.stream();
  }

  static Stream<String> findInScript(String text) {
    return CALL_PATTERN
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        .filter(OptionalProgramFinder::isKnownProgram);
  }

  static boolean isInstalled(String program, RootfsDirectory rootfs) {
    return Files.exists(rootfs.resolve("/usr/bin/" + program));
  }

  private static boolean isKnownProgram(String name) {
    return !IGNORED_PROGRAMS.contains(name)
        && DistroPackageLookup.findCondaPackage(DistroPackageLookup.Kind.PROGRAM, name).isPresent();
  }
}
