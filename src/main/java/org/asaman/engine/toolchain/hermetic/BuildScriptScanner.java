package org.asaman.engine.toolchain.hermetic;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.platform.DistroPackageNames;
import org.asaman.engine.toolchain.platform.DistroPackageNames.Kind;
import org.asaman.engine.toolchain.conda.CondaRequirement;

/// Finds the libraries that a script for setuptools, cffi, Meson or CMake names. It only reads the
/// text.
record BuildScriptScanner(String text) {
  private static final Pattern PATH =
      Pattern.compile(
          "([^/]++/){0,3}([\\w-]{0,50}(setup|build|ffi)[\\w-]{0,50}\\.py|meson\\.build)|([^/]++/)?CMakeLists\\.txt|setup\\.cfg|pyproject\\.toml");
  private static final String NAME = "([A-Za-z][\\w.+-]{0,60}+)";
  private static final String QUOTED = "['\"]" + NAME + "(?:['\"]| ?[<>=])";

  /// Parts of the C library, of compilers, of other systems, and of toolkits that are too large to
  /// take on a guess.
  private static final Pattern NEVER_GUESSED =
      Pattern.compile(
          "(lib)?(.|dl|rt|util|p?threads?|gcc.*|iconv|intl|python.*|pkg.*|cu(da|blas|dnn|fft|rand|solver|sparse).*|nv.*|nccl|mkl.*|torch.*|tensorflow.*|\\w+32|socket|iphlpapi|shlwapi|winmm|bcrypt|psapi|ntdll|pdh|powrprof|userenv|version|msvcrt|kvm|devstat|kstat|perfstat|execinfo)");

  static boolean isAt(String path) {
    return PATH.matcher(path).matches();
  }

  Stream<CondaRequirement> requests() {
    Stream<String> libraries =
        Stream.of(
                all(
                        "(?i)lib(?:rarie)?s['\"]?\\]?(?: ?\\+?[=:] ?[\\[(]|\\.(?:append|extend)\\()([^\\])]{0,500}+)",
                        text)
                    .flatMap(list -> all(QUOTED, list)),
                all("['\" ]-l" + NAME, text),
                all("find_library\\(" + QUOTED + "(?![^)]{0,200}required)", text))
            .flatMap(Function.identity());
    Stream<String> dependencies =
        Stream.of(
                all("(?i)pkg[-_]?config(.{0,200}+)", text)
                    .flatMap(rest ->
                        rest.startsWith(" -")
                            ? all(" " + NAME, rest.split("['\"]", 2)[0])
                            : all(QUOTED, rest)),
                all("(?i)pkg_(?:check_modules|search_module) ?\\(\\w++([^)]{0,200}+)", text)
                    .flatMap(list -> all("\\s\"?(?=[a-z])" + NAME, list)),
                all(
                    "\\bdependency\\(\\s*+" + QUOTED + "(?![^)]{0,200}required *+: *+(?!true))",
                    text))
            .flatMap(Function.identity());
    Stream<String> words =
        Stream.of(
                all("(?i)find_package ?\\(" + NAME + "[^)]{0,200}REQUIRED", text),
                // CMake would download these, unless it finds them.
                all("(?i)FetchContent_Declare ?\\(\\s*+" + NAME, text),
                all("(?i)(pkg[-_]?config)", text).limit(1).flatMap(_ -> all(QUOTED, text)))
            .flatMap(Function.identity());
    return Stream.of(
            libraries.map(name -> provider(Kind.LIBRARY, name)),
            dependencies.map(name -> provider(Kind.DEPENDENCY, name)),
            all("(?:['\"/]|= )([A-Za-z][\\w+-]{0,40}-config)\\b", text)
                .map(name -> provider(Kind.PROGRAM, name)),
            all("\\b([a-z]{1,20}+_config)\\b", text).map(name -> listed(Kind.PROGRAM, name)),
            words.map(name -> listed(Kind.DEPENDENCY, name)))
        .flatMap(Function.identity())
        .flatMap(Optional::stream);
  }

  /// The package that the table has for a name, or else a guess from that name.
  static Optional<CondaRequirement> provider(Kind kind, String name) {
    String plain =
        name.toLowerCase(Locale.ROOT)
            .replaceFirst("^lib(?=[a-z])", "")
            .replaceFirst("-(config|[0-9.]+)$", "");
    return listed(kind, name)
        .or(() ->
            Optional.of(CondaRequirement.Kind.GUESSED.of("lib" + plain + "|" + plain))
                .filter(_ -> !NEVER_GUESSED.matcher(plain).matches()));
  }

  /// Builds get git and pkg-config in other ways. Scripts name libiconv for other systems, and its
  /// header would hide that of glibc.
  private static Optional<CondaRequirement> listed(Kind kind, String name) {
    return DistroPackageNames.findCondaPackage(kind, name)
        .filter(found -> !List.of("git", "pkg-config", "libiconv").contains(found))
        .map(CondaRequirement.Kind.FOUND::of);
  }

  private static Stream<String> all(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(found -> found.group(1));
  }
}
