package org.asaman.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.engine.platform.LinuxTargetPlatform;
import org.asaman.sync.install.EnvironmentReport;
import org.asaman.sync.read.WheelFile.Origin;
import org.junit.jupiter.api.Test;

final class SyncReportCodecTest {
  @Test
  void roundTripsReportValuesThatContainSeparators() {
    SyncReport report =
        new SyncReport(
            new TreeMap<>(Map.of(Origin.BUILT, 1, Origin.KEPT, 20)),
            List.of("3.13", "3.12"),
            List.of(LinuxTargetPlatform.values()),
            List.of("six"),
            Optional.of(
                new EnvironmentReport(
                    Path.of("a, b\n/.venv"),
                    List.of("pip", ""),
                    List.of("100%+\0.pth"),
                    List.of(),
                    List.of("idna"))));
    String text = SyncReportCodec.serialize(report);
    assertThat(text).doesNotContain("\0");
    assertThat(SyncReportCodec.parse(text)).contains(report);
  }

  @Test
  void roundTripsEmptyReport() {
    SyncReport report =
        new SyncReport(new TreeMap<>(), List.of(), List.of(), List.of(), Optional.empty());
    assertThat(SyncReportCodec.parse(SyncReportCodec.serialize(report))).contains(report);
  }

  @Test
  void rejectsLegacyOrMalformedReportText() {
    for (String text :
        List.of(
            "",
            "1 wheel for Python 3.12: 1 kept",
            "KEPT,\n\n\n\n\n",
            "LOST,\n1,\n\n\n\n",
            "\n\n\n\n\n.venv,\n",
            "%,")) {
      assertThat(SyncReportCodec.parse(text)).as(text).isEmpty();
    }
  }
}
