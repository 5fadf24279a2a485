package org.asaman.build.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.OptionalInt;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.settings.IndexUrl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OwnServerFilterTest {
  private static final OwnServerFilter FILTER = new OwnServerFilter(OptionalInt.of(8080));

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "localhost", "0.0.0.0", "[::1]"})
  void refusesServerAsItsOnlyIndex(String host) {
    IndexConfiguration configuration =
        IndexConfiguration.of(IndexUrl.of("http://" + host + ":8080/simple/"));
    assertThatThrownBy(() -> FILTER.apply(configuration)).hasMessageContaining("cannot use itself");
    assertThat(new OwnServerFilter(OptionalInt.empty()).apply(configuration))
        .isEqualTo(configuration);
  }

  @Test
  void keepsOtherIndexes() {
    IndexUrl upstream = IndexUrl.of("http://127.0.0.1:8081/simple/");
    assertThat(
            FILTER
                .apply(
                    IndexConfiguration.of(IndexUrl.of("http://127.0.0.1:8080/simple/"), upstream))
                .indexes())
        .isEqualTo(List.of(upstream));
  }
}
