package org.asaman.formats.sbom;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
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

  @ParameterizedTest
  @CsvSource({
    "rpm, openssl-libs, 1:1.1.1k-14.el8_6, openssl:openssl:1.1.1k",
    "rpm, cyrus-sasl-lib, 2.1.27-6.el8_5, cyrusimap:cyrus-sasl:2.1.27",
    "rpm, libcom_err, 1.45.6-5.el8, ",
    "deb, libssl3t64, 3.0.13-0ubuntu3.4, openssl:openssl:3.0.13",
    "deb, zlib1g, 1:1.2.13.dfsg-1, zlib:zlib:1.2.13",
    "deb, liblzma5, 5.6.1+really5.4.5-1, tukaani:xz:5.4.5",
    "deb, libpcre2-8-0, 10.42-1, pcre:pcre2:10.42",
    "deb, libxml2, unknown, ",
    "apk, libcrypto3, 3.3.2-r0, openssl:openssl:3.3.2",
    "conda, libcurl, 8.3.0, haxx:libcurl:8.3.0",
    "conda, libprotobuf, 6.33.5, google:protobuf:33.5",
    "conda, libprotobuf, 3.20.3, google:protobuf:3.20.3",
    "generic, protobuf, 33.5, google:protobuf:33.5",
    "conda, proj, 9.6.0, "
  })
  void givesFirstCpeThatAdvisoriesUse(
      String type, String name, String version, @Nullable String expectedCpe) {
    SbomComponent library =
        SbomComponent.of(name, version, SbomComponent.purl(type, name, version));

    assertThat(
            library.upstreamProject().map(library::withUpstream).orElse(library).cpes().stream()
                .findFirst())
        .isEqualTo(
            Optional.ofNullable(expectedCpe).map(cpe -> "cpe:2.3:a:" + cpe + ":*:*:*:*:*:*:*"));
  }

  @Test
  void keepsFullVersionForCppProductOfProtobuf() {
    assertThat(KnownNativeLibrary.findByName("protobuf").orElseThrow().cpes("6.33.5"))
        .contains("cpe:2.3:a:google:protobuf-cpp:6.33.5:*:*:*:*:*:*:*");
  }
}
