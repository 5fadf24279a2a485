package org.asaman.host.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import org.junit.jupiter.api.Test;

final class ProcessorBudgetTest {
  private static InputStream listenTo(ProcessorBudget.Share share) throws IOException {
    Pipe pipe = Pipe.open();
    share.reportTo(Channels.newOutputStream(pipe.sink()));
    return Channels.newInputStream(pipe.source());
  }

  @Test
  void givesTheLastBuildEveryProcessor() throws IOException {
    ProcessorBudget budget = new ProcessorBudget(() -> 7);
    ProcessorBudget.Share first = budget.join();
    ProcessorBudget.Share second = budget.join();
    try (InputStream firstSizes = listenTo(first);
        InputStream secondSizes = listenTo(second)) {
      assertThat(firstSizes.read()).isEqualTo(4);
      assertThat(secondSizes.read()).isEqualTo(3);

      first.close();
      assertThat(firstSizes.read()).isEqualTo(-1);
      assertThat(secondSizes.read()).isEqualTo(7);
      second.close();
    }
  }

  @Test
  void givesEachBuildAtLeastOneProcessor() throws IOException {
    ProcessorBudget budget = new ProcessorBudget(() -> 1);
    try (ProcessorBudget.Share _ = budget.join();
        ProcessorBudget.Share second = budget.join();
        InputStream sizes = listenTo(second)) {
      assertThat(sizes.read()).isOne();
    }
  }
}
