package org.asaman.formats.sbom;

import static org.assertj.core.api.Assertions.assertThat;

import org.asaman.formats.requirements.ProjectName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KnownNativeLibraryTest {
  @ParameterizedTest
  @CsvSource({
    "OpenSSL, openssl, true",
    "libssl, openssl, true",
    "libcrypto, openssl, true",
    "postgresql, libpq, true",
    "libxml2, libxml2-16, true",
    "libssl, libssh2, false"
  })
  void recognizesAliasesOfCondaPackageName(
      String requestedName, String packageName, boolean expectedMatch) {
    assertThat(KnownNativeLibrary.matchesPackage(ProjectName.of(requestedName), packageName))
        .isEqualTo(expectedMatch);
  }
}
