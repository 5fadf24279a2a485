package org.asaman.sync.read;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.asaman.engine.source.git.GitRunner;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.toml.TomlTableReader;

/// Asks git about a project's generated files. Without git or a repository, it finds nothing.
public record ProjectGit(Path root, Map<String, String> environment) {
  /// Returns the untracked files that git ignores, each with its rule, such as `.gitignore:17`.
  public Map<Path, String> ignored(Collection<Path> files) {
    if (files.isEmpty()) {
      return Map.of();
    }
    Map<String, Path> byName = new LinkedHashMap<>();
    files.forEach(file -> byName.put(file.toAbsolutePath().normalize().toString(), file));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try {
      git()
          .runStreaming(
              String.join("\0", byName.keySet()) + "\0",
              in -> in.transferTo(output),
              "check-ignore",
              "-z",
              "--verbose",
              "--stdin");
    } catch (AsamanException _) {
      // git also fails if it ignores nothing, or if this is no repository.
    }
    // Each match has four fields: the file of the rule, its line, its pattern, and the path.
    String[] fields = output.toString(StandardCharsets.UTF_8).split("\0");
    Map<Path, String> rules = new LinkedHashMap<>();
    for (int at = 0; at + 3 < fields.length; at += 4) {
      if (!fields[at + 2].startsWith("!") && byName.containsKey(fields[at + 3])) {
        rules.put(byName.get(fields[at + 3]), fields[at] + ":" + fields[at + 1]);
      }
    }
    return rules;
  }

  /// Whether a line of this file matched a POSIX regular expression in a commit of any branch, or
  /// of the reflog.
  public boolean hasEverMatched(Path file, String pattern) {
    return ExceptionTranslator.tryGet(() ->
            git()
                .run(
                    "log",
                    "-1",
                    "--all",
                    "--reflog",
                    "--no-textconv",
                    "--no-show-signature",
                    "--format=%H",
                    "-G" + pattern,
                    "--",
                    PathCanonicalizer.resolveParent(file).toString()))
        .filter(commit -> !commit.isBlank())
        .isPresent();
  }

  /// Returns a runner for git in `root`, with the time and output limits of a sync.
  public GitRunner git() {
    return new GitRunner(
        root.toAbsolutePath(), environment, Duration.ofMinutes(1), TomlTableReader.MAX_LOCK_BYTES);
  }
}
