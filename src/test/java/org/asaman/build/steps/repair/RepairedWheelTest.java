package org.asaman.build.steps.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.asaman.formats.buildrecord.BuildRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RepairedWheelTest {
  @ParameterizedTest
  @CsvSource({
    "GPL-2.0-or-later, true",
    "AGPL-3.0-only, true",
    "GPL v2 or later, true",
    "MIT AND (GPL-2.0-only OR GPL-3.0-only), true",
    "LGPL-2.1-only, false",
    "GPL-2.0-only OR FTL, false",
    "(GPL-2.0-only OR MIT) AND Zlib, false",
    "GPL-3.0-only WITH GCC-exception-3.1, false"
  })
  void detectsBundledPackageUsableOnlyUnderGpl(String license, boolean expectedGpl) {
    assertThat(
            new RepairedWheel.BundledPackage(
                    new BuildRecord.Owner("conda", "", "a", "1", Optional.of(license)),
                    /* hasLicenseText= */ true)
                .isGpl())
        .isEqualTo(expectedGpl);
  }
}
