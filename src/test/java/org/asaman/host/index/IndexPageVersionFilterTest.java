package org.asaman.host.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.asaman.formats.requirements.Version;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IndexPageVersionFilterTest {
  @ParameterizedTest
  @CsvSource({
    "1.0, a-1.1-py3-none-any.whl, true",
    "1.0, a-10.tar.gz, true",
    "1.0, a-b-2.zip, true",
    "1.0, a-2.post1.tar.gz, true",
    "1.0, a-2-py2.7.egg, true",
    "1.0, a-b-1.tar.gz, false",
    "1.post2, a-1.0.post2.tar.gz, false",
    "1.post2, a-v1-2.tar.gz, false",
    "1.0, a-b-2-py3-none-any.whl, false",
    "1.0, a-1-py3-none-any.whl, false",
    "1, a-1.0.0.tar.gz, false",
    "1.0, a-01.00-py3-none-any.whl, false",
    "v01.0, a-1.0.tar.gz, false",
    "0!1.0, a-1.0.tar.gz, false",
    "1.0, a-1.0+local-py3-none-any.whl, false",
    "1.2rc1, a-1.2rc1.tar.gz, false",
    "1.2.dev3, a-1.2.dev3.tar.gz, false",
    "1.0, a-2-1.0-py3-none-any.whl, false",
    "1.0, a-2-1.0.tar.gz, false"
  })
  void skipsFileOnlyIfItClearlyHasAnotherVersion(
      String version, String filename, boolean expectSkipped) {
    IndexPageVersionFilter filter = IndexPageVersionFilter.of(List.of(Version.parse(version)));
    assertThat(filter.skips(filename, "/files/" + filename + "#sha256=0")).isEqualTo(expectSkipped);
    assertThat(filter.skips(filename, "/a-1.0-py3-none-any.whl#/" + filename)).isFalse();
    assertThat(filter.skips(filename, "/a-1.0-py3-none-any.whl?/" + filename)).isFalse();
  }
}
