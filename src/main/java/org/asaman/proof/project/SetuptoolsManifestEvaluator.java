package org.asaman.proof.project;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The commands of `MANIFEST.in`, which add files to setuptools' list or take them off.
record SetuptoolsManifestEvaluator(TrackingProjectFileReader projectFiles) {
  /// Whether a command starts its paths with `./`.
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
