package org.asaman.proof.check.source;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.proof.check.content.BuildFiles;
import org.asaman.proof.check.content.Content;
import org.asaman.proof.check.content.FilePaths;
import org.asaman.proof.check.content.SdistFiles;

/// Reads the project's own build code, with the helper modules that it imports.
final class BuildCode {
  private static final int MOST_DEPTH = 4;

  private BuildCode() {}

  /// The words in this code, and the top names of the modules that it or the settings import.
  static Set<String> words(SdistFiles sdist, Predicate<String> installed) {
    Set<String> words = new HashSet<>();
    Set<String> code = entries(sdist, sdist.buildFiles());
    BuildFiles.groups(
            "\\battr *[:=] *['\"]?(\\w+)",
            sdist.settings("setup.cfg") + sdist.settings("pyproject.toml"))
        .forEach(words::add);
    Set<String> read = new HashSet<>();
    for (int depth = 0; depth < MOST_DEPTH; depth++) {
      Set<String> modules = new HashSet<>();
      sdist.visit(
          code.stream().filter(read::add).collect(Collectors.toSet()),
          (path, content) -> {
            String text =
                Content.text(content)
                    .replaceAll(
                        "(?m)^[ \t]*#.*|https?://[^\\s'\"]+|exclude ?= ?[\\[(][^\\])]*", "");
            BuildFiles.groups("([\\w.-]+)", text).forEach(words::add);
            if (!installed.test(path)) {
              BuildFiles.groups("(?m)^[ \t]*(?:import|from) ([\\w., ]+)", text)
                  .flatMap(line ->
                      BuildFiles.groups(
                          "(?:^|,) *(\\w[\\w.]*)", line.replaceFirst(" import .*", "")))
                  .forEach(modules::add);
            }
          });
      for (String module : modules) {
        String top = module.split("\\.", 2)[0];
        words.add(top);
        code.add(module.replace('.', '/') + ".py");
        sdist
            .below(top + "/")
            .filter(path -> path.endsWith(".py") && !installed.test(path))
            .forEach(code::add);
      }
    }
    return words;
  }

  private static Set<String> entries(SdistFiles sdist, BuildFiles build) {
    Set<String> code =
        new HashSet<>(
            List.of(
                "setup.py",
                "meson.build",
                "CMakeLists.txt",
                "hatch_build.py",
                "pdm_build.py",
                "build.py",
                "build.rs"));
    build
        .texts("build-system.backend-path")
        .map(FilePaths::asFolder)
        .flatMap(sdist::below)
        .filter(path -> path.endsWith(".py"))
        .forEach(code::add);
    build
        .texts(
            "tool.poetry.build",
            "tool.poetry.build.script",
            "tool.hatch.build.hooks.custom.path",
            "tool.hatch.build.targets.wheel.hooks.custom.path")
        .forEach(code::add);
    return code;
  }
}
