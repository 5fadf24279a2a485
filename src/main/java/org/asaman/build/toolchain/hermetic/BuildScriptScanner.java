package org.asaman.build.toolchain.hermetic;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.conda.CondaRequirement;
import org.asaman.host.platform.DistroPackageLookup;
import org.asaman.host.platform.DistroPackageLookup.Kind;

/// Finds the native libraries mentioned in a setuptools, cffi, Meson or CMake build script, without
/// running the script.
record BuildScriptScanner(String text) {
  private static final Pattern SCRIPT_PATH_PATTERN =
      Pattern.compile(
          "([^/]++/){0,3}([\\w-]{0,50}(setup|build|ffi)[\\w-]{0,50}\\.py|meson\\.build)|([^/]++/)?CMakeLists\\.txt|setup\\.cfg|pyproject\\.toml");
  private static final String NAME_REGEX = "([A-Za-z][\\w.+-]{0,60}+)";
  private static final String QUOTED_NAME_REGEX = "['\"]" + NAME_REGEX + "(?:['\"]| ?[<>=])";

  /// Matches the libraries for which asaman never guesses a conda package name, such as `libfoo`
  /// for the library `foo`.
  ///
  /// Most of them are part of libc, a compiler or a non-Linux system. Others, such as CUDA, are
  /// very large downloads.
  private static final Pattern NEVER_GUESSED =
      Pattern.compile(
          "(lib)?(.|dl|rt|util|p?threads?|gcc.*|iconv|intl|python.*|pkg.*|cu(da|blas|dnn|fft|rand|solver|sparse).*|nv.*|nccl|mkl.*|torch.*|tensorflow.*|\\w+32|socket|iphlpapi|shlwapi|winmm|bcrypt|psapi|ntdll|pdh|powrprof|userenv|version|msvcrt|kvm|devstat|kstat|perfstat|execinfo)");

  static boolean isBuildScript(String path) {
    return SCRIPT_PATH_PATTERN.matcher(path).matches();
  }

  Stream<CondaRequirement> findRequirements() {
    Stream<String> libraries =
        Stream.of(
                findAll(
                        "(?i)lib(?:rarie)?s['\"]?\\]?(?: ?\\+?[=:] ?[\\[(]|\\.(?:append|extend)\\()([^\\])]{0,500}+)",
                        text)
                    .flatMap(list -> findAll(QUOTED_NAME_REGEX, list)),
                findAll("['\" ]-l" + NAME_REGEX, text),
                findAll("find_library\\(" + QUOTED_NAME_REGEX + "(?![^)]{0,200}required)", text))
            .flatMap(Function.identity());
    Stream<String> dependencies =
        Stream.of(
                findAll("(?i)pkg[-_]?config(.{0,200}+)", text)
                    .flatMap(restOfLine ->
                        restOfLine.startsWith(" -")
                            ? findAll(" " + NAME_REGEX, restOfLine.split("['\"]", 2)[0])
                            : findAll(QUOTED_NAME_REGEX, restOfLine)),
                findAll("(?i)pkg_(?:check_modules|search_module) ?\\(\\w++([^)]{0,200}+)", text)
                    .flatMap(list -> findAll("\\s\"?(?=[a-z])" + NAME_REGEX, list)),
                findAll(
                    "\\bdependency\\(\\s*+"
                        + QUOTED_NAME_REGEX
                        + "(?![^)]{0,200}required *+: *+(?!true))",
                    text))
            .flatMap(Function.identity());
    Stream<String> candidateNames =
        Stream.of(
                findAll("(?i)find_package ?\\(" + NAME_REGEX + "[^)]{0,200}REQUIRED", text),
                // Libraries declared with CMake's FetchContent must be installed too. Otherwise
                // CMake tries to download them during the build.
                findAll("(?i)FetchContent_Declare ?\\(\\s*+" + NAME_REGEX, text),
                findAll("(?i)(pkg[-_]?config)", text)
                    .limit(1)
                    .flatMap(_ -> findAll(QUOTED_NAME_REGEX, text)))
            .flatMap(Function.identity());
    return Stream.of(
            libraries.map(name -> findOrGuessPackage(Kind.LIBRARY, name)),
            dependencies.map(name -> findOrGuessPackage(Kind.DEPENDENCY, name)),
            findAll("(?:['\"/]|= )([A-Za-z][\\w+-]{0,40}-config)\\b", text)
                .map(name -> findOrGuessPackage(Kind.PROGRAM, name)),
            findAll("\\b([a-z]{1,20}+_config)\\b", text)
                .map(name -> findKnownPackage(Kind.PROGRAM, name)),
            candidateNames.map(name -> findKnownPackage(Kind.DEPENDENCY, name)))
        .flatMap(Function.identity())
        .flatMap(Optional::stream);
  }

  /// Returns the conda package that provides a library or program. For an unknown name `foo`,
  /// returns the guess `libfoo|foo`, which means either `libfoo` or `foo`.
  static Optional<CondaRequirement> findOrGuessPackage(Kind kind, String name) {
    String baseName =
        name.toLowerCase(Locale.ROOT)
            .replaceFirst("^lib(?=[a-z])", "")
            .replaceFirst("-(config|[0-9.]+)$", "");
    return findKnownPackage(kind, name)
        .or(() ->
            Optional.of(CondaRequirement.Kind.GUESSED.of("lib" + baseName + "|" + baseName))
                .filter(_ -> !NEVER_GUESSED.matcher(baseName).matches()));
  }

  /// Looks up the conda package that provides a library or program.
  ///
  /// Returns empty for git and pkg-config, because asaman adds them automatically where needed.
  /// Also returns empty for libiconv: build scripts mention it for other operating systems, and its
  /// `iconv.h` would hide glibc's.
  private static Optional<CondaRequirement> findKnownPackage(Kind kind, String name) {
    return DistroPackageLookup.findCondaPackage(kind, name)
        .filter(packageName -> !List.of("git", "pkg-config", "libiconv").contains(packageName))
        .map(CondaRequirement.Kind.FOUND::of);
  }

  private static Stream<String> findAll(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
  }
}
