package org.asaman.formats.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the parsing of `[tool.asaman.trust]`, in which every invalid entry must be a fatal error.
final class TrustedBuildersConfigTest {
  private static final VerifyingKey FIRST_KEY = SigningKey.generate().verifyingKey();
  private static final VerifyingKey SECOND_KEY = SigningKey.generate().verifyingKey();

  @TempDir Path folder;

  private TrustedBuildersConfig read(String text) throws IOException {
    Files.writeString(
        folder.resolve("pyproject.toml"),
        text.replace("ONE", FIRST_KEY.toString()).replace("TWO", SECOND_KEY.toString()));
    return ConfigReader.readForInput(folder.resolve("requirements.txt"), _ -> {})
        .trust()
        .orElseThrow();
  }

  private static String builderTable(String lines) {
    return "\n[[tool.asaman.trust.builder]]\n" + lines.replace("; ", "\n") + "\n";
  }

  private static String trustTable(int quorum) {
    return "[tool.asaman.trust]\nquorum = " + quorum + "\n";
  }

  @Test
  void loadsOnlyBuildersThatAreNotRevoked() throws IOException {
    TrustedBuildersConfig trust =
        read(
            trustTable(2)
                + builderTable(
                    "name = 'lab'; key = ['ONE', 'TWO']; evidence = 'https://lab.example/e'")
                + builderTable(
                    "name = 'gone'; revoked = true; key = '"
                        + SigningKey.generate().verifyingKey()
                        + "'"));
    assertThat(trust.builders()).hasSize(1);
    TrustedBuildersConfig.TrustedBuilder builder = trust.builders().getFirst();
    assertThat(builder.keys()).containsExactly(FIRST_KEY, SECOND_KEY);
    assertThat(builder.isTrustedFor(ProjectName.of("six"))).isTrue();
    assertThat(builder.isTrustedAt(Instant.EPOCH)).isTrue();
    assertThat(trust.withoutLocalBuilder(SECOND_KEY).builders()).isEmpty();
  }

  @Test
  void limitsTrustToListedProjectsAndDateRange() throws IOException {
    TrustedBuildersConfig.TrustedBuilder builder =
        read(trustTable(1)
                + builderTable(
                    "name = 'lab'; key = 'ONE'; evidence = 'e'; projects = ['Six'];"
                        + " from = 2026-01-01; until = 2027-01-01"))
            .builders()
            .getFirst();
    assertThat(builder.isTrustedFor(ProjectName.of("six"))).isTrue();
    assertThat(builder.isTrustedFor(ProjectName.of("idna"))).isFalse();
    assertThat(builder.isTrustedAt(Instant.parse("2025-12-31T23:59:59Z"))).isFalse();
    assertThat(builder.isTrustedAt(Instant.parse("2026-01-01T00:00:00Z"))).isTrue();
    assertThat(builder.isTrustedAt(Instant.parse("2027-01-01T00:00:00Z"))).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "name = 'lab'; evidence = 'e'|has no `key`",
        "name = 'lab'; key = 'no key'; evidence = 'e'|is not a public key",
        "name = 'lab'; key = 'ONE'|evidence",
        "name = 'this machine'; key = 'ONE'; evidence = 'e'|is reserved for local rebuilds",
        "name = 'lab'; key = 'ONE'; evidence = 'e'; quorum = 2|quorum",
        "name = 'lab'; key = 'ONE'; evidence = 'e'; format = 'x'|'x', expected one of",
        "name = 'other'; key = 'TWO'; evidence = 'e'|the same key is listed twice",
        "name = 'second'; key = 'ONE'; evidence = 'e'|two trusted builders are named 'second'"
      })
  void rejectsInvalidOrDuplicateBuilder(String lines, String expectedMessage) {
    String validBuilder = builderTable("name = 'second'; key = 'TWO'; evidence = 'e'");
    assertThatThrownBy(() -> read(trustTable(1) + validBuilder + builderTable(lines)))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(expectedMessage)
        .hasMessageContaining("pyproject.toml:");
  }

  @ParameterizedTest
  @CsvSource({"0, from 1 to 2", "3, from 1 to 2"})
  void rejectsMissingOrOutOfRangeQuorum(int quorum, String expectedMessage) {
    assertThatThrownBy(() ->
            read(trustTable(quorum) + builderTable("name = 'lab'; key = 'ONE'; evidence = 'e'")))
        .hasMessageContaining(expectedMessage);
    assertThatThrownBy(() -> read("[tool.asaman.trust]\n")).hasMessageContaining("has no `quorum`");
  }
}
