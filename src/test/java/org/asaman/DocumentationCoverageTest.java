package org.asaman;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.junit.jupiter.api.Test;

/// Checks that `docs/rules.md` covers every finding type and failure cause that the code defines.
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
}
