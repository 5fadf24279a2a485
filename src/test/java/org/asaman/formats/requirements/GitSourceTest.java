package org.asaman.formats.requirements;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GitSourceTest {
  private static Optional<GitSource> parse(String url) {
    return GitSource.parse(url.replace("ID", "a".repeat(40)), Optional.empty(), Optional.empty());
  }

  @ParameterizedTest
  @CsvSource({
    "git+ssh://git@host/a.git@ID#egg=a&subdirectory=b/c, ssh://git@host/a.git, b/c",
    "https://host/a?subdirectory=b%2Fc&branch=x#ID, https://host/a, b/c",
    "git+file:///a@ID, file:///a, ''"
  })
  void parsesGitUrlsInPipAndUvSyntax(String url, String repositoryUrl, String subdirectory) {
    assertThat(parse(url).orElseThrow())
        .extracting(GitSource::repositoryUrl, GitSource::commit, GitSource::subdirectory)
        .containsExactly(repositoryUrl, "a".repeat(40), subdirectory);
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
  void rejectsUnsafeOrUnsupportedGitUrls(String url) {
    assertThat(parse(url)).isEmpty();
  }
}
