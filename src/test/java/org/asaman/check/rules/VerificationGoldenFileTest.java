package org.asaman.check.rules;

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
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.git.GitTestCommands;
import org.asaman.rebuild.search.PackageComparisonFixture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Verifies each sample package in `src/test/cases` and compares the report with that sample's
/// `expected.txt`. contributing/recipes.md describes the format.
class VerificationGoldenFileTest {
  private static final Path CASES_DIRECTORY = Path.of("src/test/cases");

  @TempDir Path tempDir;

  static List<String> listCaseNames() throws IOException {
    try (Stream<Path> paths = Files.walk(CASES_DIRECTORY)) {
      return paths
          .filter(path -> path.endsWith("expected.txt"))
          .map(path -> CASES_DIRECTORY.relativize(path.getParent()).toString())
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("listCaseNames")
  void producesVerificationReportMatchingGoldenFile(String caseName) throws Exception {
    Path repository = tempDir.resolve("repository");
    for (Map.Entry<String, String> file : loadCaseFiles(caseName, "commit").entrySet()) {
      Files.createDirectories(repository.resolve(file.getKey()).getParent());
      Files.writeString(repository.resolve(file.getKey()), file.getValue(), ISO_8859_1);
    }
    GitTestCommands.commitAll(repository);
    Map<String, String> publishedFiles = loadCaseFiles(caseName, "built", "wheel");
    WheelName wheelName =
        WheelName.parse(
            "demo-1.0-"
                + (publishedFiles.keySet().stream().anyMatch(path -> path.endsWith(".so"))
                    ? "cp312-abi3-linux_x86_64"
                    : "py3-none-any")
                + ".whl");
    Path sdist =
        PackageComparisonFixture.writeZip(
            tempDir, "demo-1.0/", loadCaseFiles(caseName, "commit", "sdist"));
    Path wheel = PackageComparisonFixture.writeZip(tempDir, "", publishedFiles);
    Path rebuiltWheel =
        PackageComparisonFixture.writeZip(tempDir, "", loadCaseFiles(caseName, "built"));
    try (DiskCacheStore store = DiskCacheStore.open(tempDir.resolve("store"))) {
      String report =
          formatReportLine(
                  "repository",
                  PackageComparisonFixture.compareWithCommit(store, repository, sdist, wheel))
              + formatReportLine(
                  "quick", PackageComparisonFixture.runQuickCheck(store, sdist, wheelName, wheel))
              + formatReportLine(
                  "rebuild",
                  PackageComparisonFixture.compareWithRebuiltWheel(
                      store, sdist, wheelName, wheel, rebuiltWheel));
      assertThat(report)
          .isEqualTo(Files.readString(CASES_DIRECTORY.resolve(caseName).resolve("expected.txt")));
    }
  }

  private static String formatReportLine(String stageName, List<VerificationFinding> findings) {
    return stageName
        + ": "
        + (findings.isEmpty()
            ? "passes"
            : findings.stream()
                .map(
                    finding -> (finding.isMinor() ? "note" : finding.type()) + " " + finding.path())
                .sorted()
                .collect(Collectors.joining(", ")))
        + "\n";
  }

  /// Loads the files of a test case, as a map from path to content.
  ///
  /// @param listingNames the text files that define the files, such as `commit` for `commit.txt`;
  ///   later ones override earlier ones
  private static Map<String, String> loadCaseFiles(String caseName, String... listingNames)
      throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (String listingName : listingNames) {
      // Apply the listings in parent directories first, so that a case can override them.
      for (String ancestorDirectory :
          ArchiveMemberPaths.ancestorDirectories(caseName + "/x").reversed()) {
        Path file = CASES_DIRECTORY.resolve(ancestorDirectory + listingName + ".txt");
        for (String entry :
            (Files.exists(file) ? Files.readString(file) : "").split("(?m)^(?=== |-- )")) {
          String[] headerAndContent = entry.split("\n", 2);
          if (entry.startsWith("== ")) {
            files.put(
                headerAndContent[0].substring(3),
                Pattern.compile("\\\\x(..)")
                    .matcher(headerAndContent[1].replaceFirst("\\\\\n\\z", ""))
                    .replaceAll(hexEscape ->
                        Matcher.quoteReplacement(
                            Character.toString(Integer.parseInt(hexEscape.group(1), 16)))));
          } else if (entry.startsWith("-- ")) {
            files.remove(headerAndContent[0].substring(3));
          }
        }
      }
    }
    return files;
  }
}
