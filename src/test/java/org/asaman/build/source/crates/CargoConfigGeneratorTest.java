package org.asaman.build.source.crates;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.asaman.formats.toml.TomlTableReader;
import org.junit.jupiter.api.Test;

class CargoConfigGeneratorTest {
  @Test
  void addsRustFlagsWithoutOverridingPackageFlags() {
    assertThat(render("")).contains("[build]\nrustflags = [\"-C\", \"x\"]");
    assertThat(render("[build]\nrustflags = ['-C', 'y']")).contains("[build]\n");
    assertThat(render("[target.'cfg(unix)']\nrustflags = ['-C', 'y']"))
        .contains("[target.'cfg(all())']\nrustflags");
  }

  @Test
  void detectsPackageThatVendorsItsOwnCrates() {
    assertThat(parse("[source.crates-io]\nreplace-with = 'mine'").hasVendoredCrates()).isTrue();
    assertThat(parse("[source.mine]\ndirectory = 'vendor'").hasVendoredCrates()).isFalse();
  }

  @Test
  void detectsNativeCpuOptimizationInRustFlags() {
    assertThat(
            parse("[target.x86_64-unknown-linux-gnu]\nrustflags = ['-C', 'target-cpu=native']")
                .targetsNativeCpu())
        .isTrue();
    assertThat(parse("[build]\nrustflags = ['-Ctarget-cpu=haswell']").targetsNativeCpu()).isFalse();
  }

  private static String render(String sourceConfig) {
    byte[] toml = parse(sourceConfig).render(List.of("-C", "x"), "");
    assertThat(TomlTableReader.parse("", new String(toml, UTF_8)).table("source").keys())
        .containsExactly("crates-io", "asaman");
    return new String(toml, UTF_8);
  }

  private static CargoConfigGenerator parse(String sourceConfig) {
    return new CargoConfigGenerator(List.of(TomlTableReader.parse("config.toml", sourceConfig)));
  }
}
