package org.asaman.formats.requirements;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GitSourceTest {
  private static Optional<GitSource> of(String url) {
    return GitSource.of(url.replace("ID", "a".repeat(40)), Optional.empty(), Optional.empty());
  }

  @ParameterizedTest
  @CsvSource({
    "git+ssh://git@host/a.git@ID#egg=a&subdirectory=b/c, ssh://git@host/a.git, b/c",
    "https://host/a?subdirectory=b%2Fc&branch=x#ID, https://host/a, b/c",
    "git+file:///a@ID, file:///a, ''"
  })
  void readsTheFormsOfPipAndUv(String url, String address, String directory) {
    assertThat(of(url).orElseThrow())
        .extracting(GitSource::address, GitSource::commit, GitSource::directory)
        .containsExactly(address, "a".repeat(40), directory);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "git+https://host/a@main",
        "ext::sh#ID",
        "ssh://-oOption/a#ID",
        "https://host/a@ID#subdirectory=../b",
        "https://host/a?lfs=true#ID"
      })
  void refusesWhatIsNoPlainPinnedCommit(String url) {
    assertThat(of(url)).isEmpty();
  }
}
