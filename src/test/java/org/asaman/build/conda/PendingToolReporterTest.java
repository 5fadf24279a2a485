package org.asaman.build.conda;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ToolKind;
import org.asaman.host.pins.CondaPackage;
import org.junit.jupiter.api.Test;

final class PendingToolReporterTest {
  private static List<CondaPackage> packages(String... names) {
    return Stream.of(names)
        .map(name -> new CondaPackage("linux-64/" + name + "-1.0-h0_0.conda", Digest.ofUtf8(name)))
        .toList();
  }

  @Test
  void reportsEachKindUntilItsLastPackageIsUnpacked() {
    List<ProgressEvent> events = new ArrayList<>();
    PendingToolReporter reporter = new PendingToolReporter(events::add);

    reporter.start(packages("python", "bash", "libgcc"));
    reporter.start(packages("gcc_impl_linux-64", "rust", "libpq"));
    reporter.finish(packages("python", "rust"));
    reporter.finish(packages("bash", "libgcc", "libpq"));
    reporter.finish(packages("gcc_impl_linux-64", "libpq"));

    assertThat(events)
        .containsExactly(
            new ProgressEvent.FetchingTools(Set.of(ToolKind.PYTHON)),
            new ProgressEvent.FetchingTools(Set.of(ToolKind.values())),
            new ProgressEvent.FetchingTools(Set.of(ToolKind.COMPILERS)),
            new ProgressEvent.FetchingTools(Set.of()));
  }
}
