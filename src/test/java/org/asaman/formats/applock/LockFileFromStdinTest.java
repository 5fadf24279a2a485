package org.asaman.formats.applock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.testing.InCommandScope;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(InCommandScope.class)
class LockFileFromStdinTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "version = 1\r\n[[package]]\nname = 'six'\nversion = '1'\nsource = {registry = 'https://a.invalid'}",
        "[[package]]\nname = 'six'\nversion = '1'\n[metadata]\nlock-version = '2.1'\ncontent-hash = 'a'",
        "[metadata]\nlock_version = '4.5.0'\n[[package]]\nname = 'six'\nversion = '1'",
        "{\"_meta\": {\"pipfile-spec\": 6}, \"default\": {\"six\": {\"version\": \"==1\"}}}",
        "lock-version = '1.0'\n[[packages]]\nname = 'six'\nversion = '1'"
      })
  void detectsLockFormatFromContent(String text) {
    assertThat(
            LockedPackageSelector.distinctDependencies(
                DependencyFileReader.readAllEntries(pipe(text))))
        .extracting(line -> line.target().name().orElseThrow().value())
        .containsExactly("six");
    assertThat(DependencyFileReader.isLock(pipe(text))).isTrue();
    assertThat(DependencyFileReader.withStandardLockName(pipe(text)).toString()).contains("lock");
  }

  @Test
  void doesNotMistakeRequirementsTxtForLockFile() {
    assertThat(DependencyFileReader.isLock(pipe("version==1\ncontent-hash==2\nlock-version==1\n")))
        .isFalse();
  }

  private static Path pipe(String text) {
    return PipedInputBuffer.capture(
        Path.of("-"), new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
  }
}
