package org.asaman.proof.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.git.GitTestCommands;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.rebuild.VerificationStagesFixture;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs each folder of `src/test/cases` through all links. CONTRIBUTING.md describes the files.
class VerificationGoldenFileTest {
  private static final Path CASES = Path.of("src/test/cases");

  @TempDir Path folder;

  static List<String> cases() throws IOException {
    try (Stream<Path> all = Files.walk(CASES)) {
      return all.filter(path -> path.endsWith("expected.txt"))
          .map(path -> CASES.relativize(path.getParent()).toString())
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("cases")
  void givesTheExpectedReport(String name) throws Exception {
    Path repository = folder.resolve("repository");
    for (Map.Entry<String, String> file : files(name, "commit").entrySet()) {
      Files.createDirectories(repository.resolve(file.getKey()).getParent());
      Files.writeString(repository.resolve(file.getKey()), file.getValue(), ISO_8859_1);
    }
    GitTestCommands.commitAll(repository);
    Map<String, String> published = files(name, "built", "wheel");
    WheelName wheelName =
        WheelName.parse(
            "demo-1.0-"
                + (published.keySet().stream().anyMatch(path -> path.endsWith(".so"))
                    ? "cp312-abi3-linux_x86_64"
                    : "py3-none-any")
                + ".whl");
    Path sdist = VerificationStagesFixture.zip(folder, "demo-1.0/", files(name, "commit", "sdist"));
    Path wheel = VerificationStagesFixture.zip(folder, "", published);
    Path built = VerificationStagesFixture.zip(folder, "", files(name, "built"));
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      String report =
          report(
                  "repository",
                  VerificationStagesFixture.repository(store, repository, sdist, wheel))
              + report("quick", VerificationStagesFixture.quick(store, sdist, wheelName, wheel))
              + report(
                  "rebuild",
                  VerificationStagesFixture.rebuild(store, sdist, wheelName, wheel, built));
      assertThat(report).isEqualTo(Files.readString(CASES.resolve(name).resolve("expected.txt")));
    }
  }

  private static String report(String depth, List<VerificationFinding> findings) {
    return depth
        + ": "
        + (findings.isEmpty()
            ? "passes"
            : findings.stream()
                .map(one -> (one.isNote() ? "note" : one.rule()) + " " + one.member())
                .sorted()
                .collect(Collectors.joining(", ")))
        + "\n";
  }

  /// Applies each list of files, from the outermost folder to that of the case.
  private static Map<String, String> files(String name, String... lists) throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (String list : lists) {
      for (String outer : ArchiveMemberPaths.above(name + "/x").reversed()) {
        Path file = CASES.resolve(outer + list + ".txt");
        for (String part :
            (Files.exists(file) ? Files.readString(file) : "").split("(?m)^(?=== |-- )")) {
          String[] lines = part.split("\n", 2);
          if (part.startsWith("== ")) {
            files.put(
                lines[0].substring(3),
                Pattern.compile("\\\\x(..)")
                    .matcher(lines[1].replaceFirst("\\\\\n\\z", ""))
                    .replaceAll(code ->
                        Matcher.quoteReplacement(
                            Character.toString(Integer.parseInt(code.group(1), 16)))));
          } else if (part.startsWith("-- ")) {
            files.remove(lines[0].substring(3));
          }
        }
      }
    }
    return files;
  }
}
