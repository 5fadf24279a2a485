package org.asaman.build.steps.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.sbom.KnownNativeLibrary;
import org.asaman.formats.wheel.BundledLibrary;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BundledSystemLibraryCheckTest {
  @TempDir Path folder;

  /// Writes a wheel whose binaries hold only the strings that link them, and returns the advice.
  ///
  /// @param links what the wheel's module needs: sonames and symbol versions
  /// @param libraries a row for each bundled file: its conda package, its soname and what it needs
  private Optional<SystemLibraryAdvice> advise(String links, String... libraries)
      throws IOException {
    Path wheel = folder.resolve("demo.whl");
    List<BuildRecord.Graft> grafts = new ArrayList<>();
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(wheel))) {
      writeBinary(zip, "demo/module.so", links);
      for (String library : libraries) {
        String[] row = (library + " ").split(" ", 3);
        String path = "demo.libs/" + hashed(row[1]);
        writeBinary(zip, path, row[2]);
        BuildRecord.Owner owner =
            new BuildRecord.Owner("conda", "conda-forge", row[0], "9.1", Optional.empty());
        grafts.add(new BuildRecord.Graft(path, List.of(row[1]), "", "", Optional.of(owner)));
      }
    }
    return SystemLibraryAdvice.of(WheelLinkGraph.read(wheel, grafts));
  }

  private static void writeBinary(ZipOutputStream zip, String path, String links)
      throws IOException {
    zip.putNextEntry(new ZipEntry(path));
    zip.write(
        Stream.of(links.split(" ", -1))
            .map(BundledSystemLibraryCheckTest::hashed)
            .collect(Collectors.joining("\0", "\177ELF\0", "\0"))
            .getBytes(StandardCharsets.ISO_8859_1));
  }

  private static String hashed(String soname) {
    return soname.startsWith("lib") ? soname.replaceFirst("\\.", "-1a2b3c4d.") : soname;
  }

  private static BundledSystemLibraryCheck.Finding finding(
      String name, SystemLibraryAdvice advice) {
    return new BundledSystemLibraryCheck.Finding(
        name,
        advice,
        PackageSettingsFile.withoutTable("asaman.toml")
            .tableHint(
                BundledSystemLibraryCheck.describePurpose(advice),
                List.of("packages", name),
                advice.settings(List.of(), List.of(), Map.of())));
  }

  private SystemLibraryAdvice adviseForLibpq() throws IOException {
    return advise(
            "libpq.so.5",
            "libpq libpq.so.5 libssl.so.3 libldap.so.2 OPENSSL_3.5.0",
            "openldap libldap.so.2 libssl.so.3",
            "openssl libssl.so.3")
        .orElseThrow();
  }

  @Test
  void leavesOnlyTheTopLibraryToTheSystemAndWritesOneMessageForAllWheels() throws IOException {
    SystemLibraryAdvice cairo =
        advise(
                "libcairo.so.2",
                "cairo libcairo.so.2 libfontconfig.so.1",
                "fontconfig libfontconfig.so.1")
            .orElseThrow();

    Message message =
        BundledSystemLibraryCheck.describe(
            List.of(finding("db", adviseForLibpq()), finding("draw", cairo)));

    assertThat(message.details())
        .containsExactly(
            "db: OpenSSL ignores your system's crypto policy (openssl.cnf)",
            "db: libpq may not find your local server's socket or pg_service.conf",
            "draw: cairo can crash beside your system's copy, as with Pango or GTK");
    assertThat(message.hints())
        .singleElement()
        .extracting(Hint::oneLine)
        .asString()
        .startsWith("to use those of Debian 12 or a newer system")
        .contains(
            "[packages.db] libraries = [\"libpq=15\"] system-libraries = [\"libpq\"] [packages.draw]")
        .contains("-DCAIRO_VERSION_MINOR=16")
        .endsWith("system-libraries = [\"libcairo\"]");
  }

  @Test
  void keepsThePresentValuesOfTheSettings() throws IOException {
    assertThat(adviseForLibpq().settings(List.of("libfoo"), List.of("libpq>=17", "yaml"), Map.of()))
        .isEqualTo(
            Map.of(
                "system-libraries",
                List.of("libfoo", "libpq"),
                "libraries",
                List.of("yaml", "libpq=15")));
    assertThat(
            advise("libcairo.so.2", "cairo libcairo.so.2")
                .orElseThrow()
                .settings(List.of(), List.of(), Map.of("CPPFLAGS", "-DX"))
                .get("environment"))
        .asString()
        .startsWith("{CPPFLAGS=-DX -DCAIRO");
  }

  @Test
  void saysNothingOfGlibThatOnlyAnotherLibraryUses() throws IOException {
    assertThat(
            advise(
                "libharfbuzz.so.0",
                "libharfbuzz libharfbuzz.so.0 libglib-2.0.so.0",
                "libglib libglib-2.0.so.0"))
        .isEmpty();
    assertThat(advise("libglib-2.0.so.0", "libglib libglib-2.0.so.0")).isPresent();
  }

  @Test
  void keepsALibraryThatHasAnotherNameOnDebianAndReplacesThoseBelowIt() throws IOException {
    SystemLibraryAdvice advice =
        advise(
                "libldap.so.2",
                "openldap libldap.so.2 libssl.so.3 OPENSSL_3.0.0",
                "openssl libssl.so.3 OPENSSL_3.5.0")
            .orElseThrow();

    assertThat(
            BundledSystemLibraryCheck.describe(List.of(finding("ldap", advice))).hints().stream()
                .map(Hint::oneLine))
        .satisfiesExactly(
            hint ->
                assertThat(hint).contains("Debian 12").endsWith("system-libraries = [\"libssl\"]"),
            hint -> assertThat(hint).endsWith("LDAPCONF=/etc/ldap/ldap.conf"),
            hint -> assertThat(hint).endsWith("hermetic = false"));
  }

  @Test
  void doesNotPromiseDebianIfTheModuleNeedsNewerSymbols() throws IOException {
    SystemLibraryAdvice advice =
        advise("libssl.so.3 OPENSSL_3.0.0 OPENSSL_3.2.0", "openssl libssl.so.3").orElseThrow();

    assertThat(BundledSystemLibraryCheck.describe(List.of(finding("crypt", advice))).oneLine())
        .contains(
            "if your system has openssl>=9.1", "system-libraries = [\"libssl\"]", "OPENSSL_CONF=")
        .doesNotContain("Debian 12");
  }

  @Test
  void doesNotPromiseDebianIfAPrebuiltLibraryNeedsOneThatItHasInAnOlderVersion()
      throws IOException {
    SystemLibraryAdvice advice =
        advise(
                "libhdf5.so.310",
                "hdf5 libhdf5.so.310 libcurl.so.4",
                "libcurl libcurl.so.4 libssl.so.3 OPENSSL_3.2.0",
                "openssl libssl.so.3")
            .orElseThrow();

    assertThat(advice.fitsDebian()).isFalse();
    assertThat(advice.settings(List.of(), List.of(), Map.of()))
        .isEqualTo(Map.of("system-libraries", List.of("libcurl")));
  }

  @Test
  void keepsTheHelpersOfKerberos() throws IOException {
    SystemLibraryAdvice advice =
        advise(
                "libkrb5.so.3 libcom_err.so.3",
                "krb5 libkrb5.so.3 libcom_err.so.3",
                "krb5 libcom_err.so.3")
            .orElseThrow();

    assertThat(advice.fitsDebian()).isTrue();
    assertThat(advice.settings(List.of(), List.of(), Map.of()))
        .isEqualTo(Map.of("system-libraries", List.of("libkrb5")));
  }

  @Test
  void eachRowNamesAKnownProjectAndItsFiles() {
    assertThat(KnownSystemLibrary.ALL)
        .isNotEmpty()
        .allSatisfy(library -> {
          KnownNativeLibrary project = KnownNativeLibrary.findByName(library.name()).orElseThrow();
          assertThat(project.name()).isEqualTo(library.name());
          library
              .sonames()
              .forEach(soname ->
                  assertThat(KnownNativeLibrary.findByLibrary(BundledLibrary.stemOf(soname)))
                      .contains(project));
        });
  }
}
