package org.asaman;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.VerificationResultCause;
import org.junit.jupiter.api.Test;

/// Checks that the pages in `docs/` cover every finding type, failure cause and setting that the
/// code defines.
final class DocumentationCoverageTest {
  @Test
  void documentsEveryFindingTypeAndFailureCause() throws IOException {
    String page = Files.readString(Path.of("docs/rules.md"));

    assertThat(
            Stream.of(
                    List.of(FindingType.values()),
                    List.of(GitRepositoryCheckResult.ProblemReason.values()),
                    EnumSet.range(
                        VerificationResultCause.NO_TOOLS, VerificationResultCause.NO_ANSWER),
                    List.of(
                        VerificationResultCause.NOT_PROVEN, VerificationResultCause.NOT_REBUILT))
                .flatMap(ids -> ids.stream().map(Object::toString)))
        .allSatisfy(id -> assertThat(page.contains("\n### " + id + "\n")).as(id).isTrue());
  }

  @Test
  void keepsGeneratedDocumentationUpToDate() throws IOException {
    byte[] generatedPage =
        new ProcessBuilder("tools/docs/rules").start().getInputStream().readAllBytes();

    assertThat(Path.of("docs/rules.md"))
        .as("run tools/docs/rules > docs/rules.md")
        .usingCharset(StandardCharsets.UTF_8)
        .hasContent(new String(generatedPage, StandardCharsets.UTF_8));
  }

  @Test
  void documentsEverySetting() throws IOException {
    String pages =
        Files.readString(Path.of("docs/reference/configuration.md"))
            + Files.readString(Path.of("docs/concepts/decisions.md"));
    String parserSources =
        Files.readString(Path.of("src/main/java/org/asaman/formats/config/ConfigReader.java"))
            + Files.readString(
                Path.of("src/main/java/org/asaman/formats/config/PackageSettingsParser.java"))
            + Files.readString(
                Path.of("src/main/java/org/asaman/formats/config/VerificationConfigReader.java"));

    assertThat(
            Pattern.compile("(?:rejectUnknownKeys\\(| TOP_LEVEL_KEYS =)([^;]*)")
                .matcher(parserSources)
                .results()
                .flatMap(keysMatch ->
                    Pattern.compile("\"([a-z -]+)\"").matcher(keysMatch.group(1)).results())
                .flatMap(keysMatch -> Stream.of(keysMatch.group(1).strip().split(" "))))
        .hasSizeGreaterThan(40)
        .allSatisfy(key ->
            assertThat(
                    Pattern.compile("[`.]" + key + "[`.\\]]|\\b" + key + " = ")
                        .matcher(pages)
                        .find())
                .as(key)
                .isTrue());
  }
}
