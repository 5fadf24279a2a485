package org.asaman.proof.check.update;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.engine.source.patch.AuxiliaryFiles;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.proof.compare.filetree.FileTree;

/// Estimates, without a build, which files of an sdist go into its machine code. This serves only
/// for a published wheel, whose machine code asaman does not check.
final class SdistBuildInputs {
  /// Matches the files that build tools read without being told to.
  private static final Pattern BUILD_FILE_PATTERN =
      Pattern.compile(
          "(?is)(.*/)?(setup\\.(py|cfg)|pyproject\\.toml|(\\w+_)?build\\.py|entry_points\\.txt|Cargo\\.(toml|lock)|\\.cargo/.*|rust-toolchain(\\.toml)?"
              + "|go\\.(mod|sum)|CMake\\w+\\.(txt|json)|meson[._][\\w.]+|(GNU)?Makefile(\\.\\w+)?|configure(\\.ac)?|.*\\.(cmake|mk|m4|sh|pth))");

  private static final Pattern WORD_PATTERN = Pattern.compile("[\\w.+-]++");

  private SdistBuildInputs() {}

  /// Returns those of `paths` that are compiler inputs, machine code or build files, or whose name
  /// is in a compiler input or a build file, as in `#include "table.def"`.
  static Set<String> find(FileTree sdist, Set<String> paths) {
    Set<String> inputs =
        paths.stream()
            .filter(path -> isReadByBuild(path) || sdist.isMachineCode(path))
            .collect(Collectors.toCollection(HashSet::new));
    Set<String> unseenNames =
        paths.stream()
            .filter(path -> !inputs.contains(path))
            .map(SdistBuildInputs::nameOf)
            .collect(Collectors.toCollection(HashSet::new));
    for (String path : sdist.paths()) {
      if (!unseenNames.isEmpty() && isReadByBuild(path)) {
        for (Matcher word = WORD_PATTERN.matcher(sdist.readText(path)); word.find(); ) {
          unseenNames.remove(word.group());
          if (path.endsWith(".py") || path.endsWith(".toml")) {
            for (String module : word.group().split("\\.", -1)) {
              unseenNames.remove(module + ".py");
            }
          }
        }
      }
    }
    paths.stream().filter(path -> !unseenNames.contains(nameOf(path))).forEach(inputs::add);
    return inputs;
  }

  /// Returns the name by which another file refers to this one. A package counts as a module.
  private static String nameOf(String path) {
    return ArchiveMemberPaths.fileName(path.replaceFirst("/__init__\\.py$", ".py"));
  }

  private static boolean isReadByBuild(String path) {
    return AuxiliaryFiles.isCompiled(path) || BUILD_FILE_PATTERN.matcher(path).matches();
  }
}
