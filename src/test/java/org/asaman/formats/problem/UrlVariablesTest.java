package org.asaman.formats.problem;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.asaman.testing.InCommandScope;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(InCommandScope.class)
class UrlVariablesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -i https://me:pw@a.test/${V}/simple | k3y | https://a.test/k3y/f/x.whl | https://a.test/${V}/f/x.whl
          -i https://a.test/${V}/simple | k3y | https://a.test/k3ys/x.whl | https://a.test/k3ys/x.whl
          -i https://${V}.b.test/simple | k3y | https://k3y.b.test/x.whl | https://${V}.b.test/x.whl
          --index-url=${V} | https://me:pw@c.test/k3y/simple/ | https://c.test/k3y/f/x.whl | ${V}/../f/x.whl
          x @ https://d.test/t-${V}/x.zip?a=${V} | k3y | https://d.test/t-k3y/x.zip | https://d.test/t-${V}/x.zip
          x @ https://e.test/x-${V}.zip | 1.0 | https://e.test/x-1.0.zip | https://e.test/x-1.0.zip
          """)
  void storesTheVariableAndExpandsItAgain(String line, String value, String link, String stored) {
    UrlVariables.remember(line, text -> text.replace("${V}", value));
    assertThat(UrlVariables.conceal(link)).isEqualTo(stored);
    assertThat(UrlVariables.format(UrlVariables.parse(stored))).isEqualTo(stored);
    assertThat(UrlVariables.expand(UrlVariables.parse(stored))).contains(URI.create(link));
  }

  @Test
  void hidesATokenInsideAWholeUrlOrInTheUsersOwnIndexButNotInALocalPath() {
    UrlVariables.remember(
        "${V}", text -> text.replace("${V}", "https://h.test/another-token/simple"));
    UrlVariables.rememberTokens(
        URI.create("https://i.test/the-mirror-name/own-token-4711/simple/"));
    assertThat(UrlVariables.conceal("https://j.test/another-token/x.whl /home/another-token/x.whl"))
        .isEqualTo("https://j.test/${V}/x.whl /home/another-token/x.whl");
    assertThat(UrlVariables.conceal("https://i.test/the-mirror-name/own-token-4711/x.whl"))
        .isEqualTo("https://i.test/the-mirror-name/${TOKEN}/x.whl");
  }

  @Test
  void hidesATokenOnAnotherHostButNeverSendsItThere() {
    UrlVariables.remember(
        "https://f.test/${V}/simple", text -> text.replace("${V}", "a-long-token=="));
    String stored = UrlVariables.conceal("https://g.test/files/a-long-token%3D%3d/x.whl");
    assertThat(stored).isEqualTo("https://g.test/files/${V}/x.whl");
    assertThat(UrlVariables.expand(UrlVariables.parse(stored))).isEmpty();
  }

  @Test
  void sharesASecretWithTheThreadsOfItsCommandAndWithNoOtherCommand() throws Exception {
    UrlVariables.rememberTokens(URI.create("https://i.test/own-token-4711/simple/"));
    String url = "https://i.test/own-token-4711/x.whl";
    Executor library =
        CommandScope.shareWith(Thread.ofPlatform().inheritInheritableThreadLocals(false)::start);
    assertThat(CompletableFuture.supplyAsync(() -> UrlVariables.conceal(url), library).get())
        .isEqualTo("https://i.test/${TOKEN}/x.whl");
    assertThat(CommandScope.<String, RuntimeException>run(() -> UrlVariables.conceal(url)))
        .isEqualTo(url);
  }
}
