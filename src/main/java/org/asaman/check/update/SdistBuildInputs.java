package org.asaman.check.update;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.PredictedWheelContents;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Release;
import org.asaman.host.sdist.AuxiliaryFiles;

/// Estimates, without a build, which files of an sdist go into its machine code.
final class SdistBuildInputs {
  /// Matches the files that tell a compiler what to compile.
  private static final Pattern COMPILER_SETTINGS_PATTERN =
      Pattern.compile(
          "(?is)(.*/)?(Cargo\\.(toml|lock)|\\.cargo/.*|rust-toolchain(\\.toml)?|go\\.(mod|sum)"
              + "|CMake\\w+\\.(txt|json)|meson[._][\\w.]+|(GNU)?Makefile(\\.\\w+)?|configure(\\.ac)?|.*\\.(cmake|mk|m4))");

  /// Matches the files that only make, CMake, Meson or autoconf reads.
  private static final Pattern PROGRAM_SETTINGS_PATTERN =
      Pattern.compile(
          "(?is)(.*/)?((GNU)?Makefile(\\.(am|in))?|.*\\.(cmake|mk|m4)|CMakeLists\\.txt|meson\\.build|configure\\.ac)");

  /// The programs that read those files, and the names with which a script starts other code.
  private static final Pattern BUILD_PROGRAM_PATTERN =
      Pattern.compile(
          "\\b([gn]?make|cmake|meson|configure|autoreconf|subprocess|spawn\\w*|cmdclass|exec(v\\w*|l\\w*)?|runpy|importlib)\\b");

  private static final Pattern WORD_PATTERN = Pattern.compile("[\\w.+-]++");

  private SdistBuildInputs() {}

  /// Returns those of `paths` that may affect the machine code: source files, compiler settings and
  /// binaries, and any file whose name appears in a source or settings file, as in `#include
  /// "table.def"`.
  static Set<String> find(FileTree sdist, Set<String> paths) {
    Set<String> unseenNames =
        paths.stream()
            .filter(path -> !isInput(sdist, path))
            .map(ArchiveMemberPaths::fileName)
            .collect(Collectors.toCollection(HashSet::new));
    for (String path : sdist.paths()) {
      if (!unseenNames.isEmpty() && isSourceOrSettings(path)) {
        WORD_PATTERN
            .matcher(sdist.readText(path))
            .results()
            .forEach(word -> unseenNames.remove(word.group()));
      }
    }
    return paths.stream()
        .filter(path ->
            isInput(sdist, path)
                || !(unseenNames.contains(ArchiveMemberPaths.fileName(path))
                    || StaticallyAnalyzedProject.PROJECT_FILE_NAMES.contains(path)))
        .collect(Collectors.toSet());
  }

  /// Whether `path` has settings for a program such as make, which no build of this sdist can
  /// start. Only a build script or a plugin starts programs, and a script has to name them.
  static boolean isForUnusedProgram(FileTree sdist, Release release, String path) {
    if (!PROGRAM_SETTINGS_PATTERN.matcher(path).matches()) {
      return false;
    }
    String name = ArchiveMemberPaths.fileName(path);
    return ExceptionTranslator.tryGet(() -> StaticallyAnalyzedProject.analyze(sdist, release))
        .filter(project ->
            project.hasOnlyKnownBuildTools()
                && !project.pyproject().tableOrEmpty("build-system").has("backend-path")
                && project.buildScripts().findFileWritingHook().isEmpty()
                && !project.buildScripts().importsProjectCode()
                && !project.predictedContents().nativeBinaries().mayHaveBinaries()
                && !BUILD_PROGRAM_PATTERN.matcher(sdist.readText("setup.py")).find()
                && Stream.of("setup.py", "pyproject.toml", "setup.cfg", "hatch.toml")
                    .map(sdist::readText)
                    .noneMatch(
                        settings -> settings.contains(name) || settings.contains("cmdclass")))
        .isPresent();
  }

  /// Returns a test for the modules of an sdist that its build neither installs nor starts from,
  /// such as examples. No module passes it if the build settings leave that open.
  static Predicate<String> findUnusedModules(FileTree sdist, Release release) {
    return ExceptionTranslator.tryGet(() -> StaticallyAnalyzedProject.analyze(sdist, release))
        .filter(project ->
            !project.predictedContents().isLayoutGuessed()
                && !project.pyproject().tableOrEmpty("build-system").has("backend-path")
                && !project.buildScripts().importsProjectCode())
        .<Predicate<String>>map(project -> {
          PredictedWheelContents plan = project.predictedContents();
          Set<String> installed = Set.copyOf(plan.toInstalledTree(sdist).originalPaths().values());
          return path ->
              path.contains("/")
                  && path.endsWith(".py")
                  && !project
                      .buildScripts()
                      .referencesPathSegment(ArchiveMemberPaths.fileName(path))
                  && !project.buildScripts().entryScripts().contains(path)
                  && !installed.contains(path)
                  && !plan.isSourcePathInPackage(path);
        })
        .orElse(_ -> false);
  }

  private static boolean isInput(FileTree sdist, String path) {
    return isSourceOrSettings(path) || sdist.isMachineCode(path);
  }

  static boolean isSourceOrSettings(String path) {
    return AuxiliaryFiles.isCompiled(path) || COMPILER_SETTINGS_PATTERN.matcher(path).matches();
  }
}
