package org.asaman.formats.problem;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class MessageCodecTest {
  @Test
  void keepsEveryPartAndTheHintsForSyncedProjects() {
    Message message =
        Message.of("100% a+b\né")
            .withCause("a cause")
            .withOutput(List.of("", " x"))
            .withDetail("a detail")
            .withHints(
                SyncedProjectHints.syncOrLock("run", "--upgrade"),
                SyncedProjectHints.unlessSynced("build it"),
                SyncedProjectHints.syncOrLockCommand("run", List.of("--upgrade"), "my app/uv.lock"),
                Hint.snippet("add", List.of("[tool.asaman]", "", "a = 1")),
                Hint.snippet("no line", List.of()),
                Hint.snippet("one empty line", List.of("")));
    assertThat(MessageCodec.decode(MessageCodec.encode(message))).contains(message);
  }

  @Test
  void rejectsUnknownTagsAndMissingFields() {
    assertThat(MessageCodec.decode("unknown,a,")).isEmpty();
    assertThat(MessageCodec.decode("command,run,")).isEmpty();
  }
}
