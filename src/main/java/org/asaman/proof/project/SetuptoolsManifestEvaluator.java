package org.asaman.proof.project;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The commands of `MANIFEST.in`, which add files to setuptools' list or take them off.
record SetuptoolsManifestEvaluator(TrackingProjectFileReader folder) {
  /// Whether a command starts its paths with `./`.
  boolean hasDots() {
    return Stream.of(folder.text("MANIFEST.in").replaceAll("#.*", "").split("\\s+"))
        .anyMatch(word -> (word + "/").startsWith("./"));
  }

  Set<String> applyTo(Collection<String> defaults) {
    Set<String> files = new TreeSet<>(defaults);
    for (String line : folder.text("MANIFEST.in").replace("\\\n", " ").lines().toList()) {
      List<String> words = List.of(line.replaceFirst("(?<!\\\\)#.*", "").strip().split("\\s+"));
      String command = words.getFirst();
      int first = Math.min(words.size(), command.startsWith("recursive-") ? 2 : 1);
      for (String word : words.subList(first, words.size())) {
        String pattern =
            switch (command) {
              case "recursive-include", "recursive-exclude" -> words.get(1) + "/**/" + word;
              case "global-include", "global-exclude" -> "**/" + word;
              case "graft", "prune" -> word + "/**";
              default -> word;
            };
        if (command.endsWith("exclude") || command.equals("prune")) {
          files.removeIf(folder.pattern(pattern)::matches);
        } else if (command.equals("graft")) {
          folder.glob(word, true).forEach(path -> files.addAll(folder.files(path)));
        } else if (command.endsWith("include")) {
          files.addAll(
              folder.globFiles(
                  command.equals("include") ? word.replace("**", "*") : pattern, true));
        }
      }
    }
    return files;
  }
}
