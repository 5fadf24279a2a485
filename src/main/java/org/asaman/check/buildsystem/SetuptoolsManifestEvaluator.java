package org.asaman.check.buildsystem;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Applies the include and exclude commands of `MANIFEST.in` to a list of files, as setuptools
/// does.
record SetuptoolsManifestEvaluator(ProjectFileReader projectFiles) {
  /// Returns true if any path in `MANIFEST.in` is `.` or starts with `./`.
  boolean hasDotRelativePaths() {
    return Stream.of(projectFiles.readText("MANIFEST.in").replaceAll("#.*", "").split("\\s+"))
        .anyMatch(argument -> (argument + "/").startsWith("./"));
  }

  Set<String> applyTo(Collection<String> defaultFiles) {
    Set<String> files = new TreeSet<>(defaultFiles);
    for (String line : projectFiles.readText("MANIFEST.in").replace("\\\n", " ").lines().toList()) {
      List<String> tokens = List.of(line.replaceFirst("(?<!\\\\)#.*", "").strip().split("\\s+"));
      String command = tokens.getFirst();
      int firstPatternIndex = Math.min(tokens.size(), command.startsWith("recursive-") ? 2 : 1);
      for (String argument : tokens.subList(firstPatternIndex, tokens.size())) {
        String pattern =
            switch (command) {
              case "recursive-include", "recursive-exclude" -> tokens.get(1) + "/**/" + argument;
              case "global-include", "global-exclude" -> "**/" + argument;
              case "graft", "prune" -> argument + "/**";
              default -> argument;
            };
        if (command.endsWith("exclude") || command.equals("prune")) {
          files.removeIf(projectFiles.compileGlob(pattern)::matches);
        } else if (command.equals("graft")) {
          projectFiles
              .glob(argument, true)
              .forEach(path -> files.addAll(projectFiles.listFiles(path)));
        } else if (command.endsWith("include")) {
          files.addAll(
              projectFiles.globFiles(
                  command.equals("include") ? argument.replace("**", "*") : pattern, true));
        }
      }
    }
    return files;
  }
}
