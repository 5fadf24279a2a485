package org.asaman.cli.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.asaman.host.process.OperatingSystem;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommonCommandOptionsTest {

  @ParameterizedTest
  @CsvSource({
    "LINUX, HOME, /home/me, /home/me/.cache/asaman",
    "MACOS, HOME, /Users/me, /Users/me/Library/Caches/asaman",
    "LINUX, XDG_CACHE_HOME, /cache, /cache/asaman",
  })
  void defaultsToPlatformCacheDirectory(
      OperatingSystem system, String variable, String value, Path expectedCacheDir) {
    assertThat(CommonCommandOptions.defaultCacheDirectory(Map.of(variable, value), system))
        .isEqualTo(expectedCacheDir);
    assertThatThrownBy(
            () -> CommonCommandOptions.defaultCacheDirectory(Map.of(variable, "relative"), system))
        .hasMessageContaining("--cache-dir");
  }
}
