package org.asaman.check.input;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.check.result.LoosenedVerificationSetting;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingsFileComparerTest {
  private static Optional<String> changedKeys(String after) {
    return SettingsFileComparer.compare(
            Path.of("uv.toml"), "native-tls = true", after, /* includesAsaman= */ false)
        .map(LoosenedVerificationSetting::after);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "system-certs = true",
        "tls-ca-store = 'system'",
        "tls-ca-store = ['system', 'bundled']"
      })
  void ignoresTheSuccessorsOfNativeTls(String setting) {
    assertThat(changedKeys(setting)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"allow-insecure-host", "cert", "pip.cert", "tls-ca-store-file"})
  void reportsSettingsThatCouldTrustAnotherServer(String key) {
    assertThat(changedKeys("system-certs = true\n" + key + " = ['x']")).contains(key);
  }
}
