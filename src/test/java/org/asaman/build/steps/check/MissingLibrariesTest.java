package org.asaman.build.steps.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.junit.jupiter.api.Test;

final class MissingLibrariesTest {
  @Test
  void groupsPackagesByCauseAndShowsHintsOfFirstPackage() {
    List<MissingLibraries> omissions =
        List.of(
            omission("c", "no compiler"), omission("b", "no plugin"), omission("a", "no compiler"));

    assertThat(MissingLibraries.groupByCause(omissions))
        .containsExactly(
            Message.of("2 built wheels are missing shared libraries that the published wheels have")
                .withCause("no compiler")
                .withDetails(List.of("a 1.0: a.so", "c 1.0: c.so"))
                .withHints(
                    Hint.of("fix a"), Hint.of("do the same for the other packages, if needed")),
            Message.of("a built wheel is missing shared libraries that the published wheel has")
                .withCause("no plugin")
                .withDetail("b 1.0: b.so")
                .withHints(Hint.of("fix b")));
  }

  @Test
  void listsRepeatedOmissionOnce() {
    MissingLibraries omission = omission("a", "no compiler");

    assertThat(MissingLibraries.groupByCause(List.of(omission, omission)))
        .flatExtracting(Message::details)
        .containsExactly("a 1.0: a.so");
  }

  private static MissingLibraries omission(String name, String cause) {
    return new MissingLibraries(
        name + " 1.0", name + ".so", Message.of(cause, Hint.of("fix " + name)));
  }
}
