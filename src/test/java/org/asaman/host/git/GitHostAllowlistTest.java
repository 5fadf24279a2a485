package org.asaman.host.git;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GitHostAllowlistTest {
  @ParameterizedTest
  @CsvSource({
    "ssh://git@own/a/b.git, ../c.git, ssh://git@own/a/c.git",
    "ssh://git@own/a/b.git, git@own:a/c.git, git@own:a/c.git",
    "https://own/a/b, https://own:x@other/a/c,",
    "https://own/a/b, file:///a,"
  })
  void allowsSubmoduleOnSameHostAsParentRepository(
      String parentUrl, String submoduleUrl, String expectedUrl) {
    Optional<GitRemote> remote =
        GitHostAllowlist.includingParentServer()
            .resolveSubmodule(GitRemote.fromUser(parentUrl), submoduleUrl);
    assertThat(remote.map(GitRemote::url)).isEqualTo(Optional.ofNullable(expectedUrl));
  }
}
