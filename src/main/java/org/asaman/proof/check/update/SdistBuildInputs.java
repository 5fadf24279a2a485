package org.asaman.proof.check.update;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.engine.source.patch.AuxiliaryFiles;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.proof.buildsystem.StaticallyAnalyzedProject;
import org.asaman.proof.compare.filetree.FileTree;

/// Estimates, without a build, which files of an sdist go into its machine code.
final class SdistBuildInputs {
  /// Matches the files that tell a compiler what to compile.
  private static final Pattern COMPILER_SETTINGS_PATTERN =
      Pattern.compile(
          "(?is)(.*/)?(Cargo\\.(toml|lock)|\\.cargo/.*|rust-toolchain(\\.toml)?|go\\.(mod|sum)"
              + "|CMake\\w+\\.(txt|json)|meson[._][\\w.]+|(GNU)?Makefile(\\.\\w+)?|configure(\\.ac)?|.*\\.(cmake|mk|m4))");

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

  private static boolean isInput(FileTree sdist, String path) {
    return isSourceOrSettings(path) || sdist.isMachineCode(path);
  }

  static boolean isSourceOrSettings(String path) {
    return AuxiliaryFiles.isCompiled(path) || COMPILER_SETTINGS_PATTERN.matcher(path).matches();
  }
}
