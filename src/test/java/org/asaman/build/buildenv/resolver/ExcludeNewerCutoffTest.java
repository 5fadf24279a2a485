package org.asaman.build.buildenv.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff.Reason;
import org.asaman.host.python.PythonInterpreter;
import org.junit.jupiter.api.Test;

class ExcludeNewerCutoffTest {
  private static final Instant OLD = Instant.parse("2015-05-05T05:05:05Z");
  private static final Instant RECENT = Instant.parse("2024-03-04T05:06:07.89Z");
  private static final Instant NEWEST = Instant.parse("2025-01-01T00:00:00Z");

  private static List<ExcludeNewerCutoff> candidates(
      Instant uploadTime, Instant newestUploadTime, String pythonVersion) {
    return ExcludeNewerCutoff.candidates(
        Optional.ofNullable(uploadTime),
        Optional.ofNullable(newestUploadTime),
        interpreterWithVersion(pythonVersion),
        RequirementResolverFixture.NOW);
  }

  private static PythonInterpreter interpreterWithVersion(String pythonVersion) {
    PythonInterpreter base = RequirementResolverFixture.PYTHON;
    TreeMap<String, String> markers = new TreeMap<>(base.markers());
    markers.put("python_version", pythonVersion);
    return new PythonInterpreter(
        base.executable(),
        base.binary(),
        base.prefix(),
        base.basePrefix(),
        base.installation(),
        base.sitePackages(),
        base.cacheTag(),
        base.platform(),
        base.libc(),
        base.libraries(),
        base.configVars(),
        markers,
        base.identity(),
        base.programRunner());
  }

  @Test
  void defaultsToSdistUploadTime() {
    assertThat(candidates(RECENT, RECENT, "3.11"))
        .containsExactly(new ExcludeNewerCutoff(RECENT, Reason.UPLOAD_TIME));
  }

  @Test
  void triesSdistUploadTimeThenLatestUploadAmongAllRequirements() {
    assertThat(candidates(RECENT, NEWEST, "3.11"))
        .containsExactly(
            new ExcludeNewerCutoff(RECENT, Reason.UPLOAD_TIME),
            new ExcludeNewerCutoff(NEWEST, Reason.NEWEST_IN_FILE));
  }

  @Test
  void usesPythonReleaseDateAsCutoffIfSdistPredatesThatPython() {
    assertThat(candidates(OLD, RECENT, "3.11"))
        .containsExactly(
            new ExcludeNewerCutoff(
                Instant.parse("2022-10-25T00:00:00Z"), Reason.INTERPRETER_RELEASE),
            new ExcludeNewerCutoff(RECENT, Reason.NEWEST_IN_FILE));
    assertThat(candidates(OLD, null, "3.8").getFirst().instant()).isEqualTo("2019-10-15T00:00:00Z");
  }

  @Test
  void cutoffIsSdistUploadTimeForUnknownPythonVersion() {
    assertThat(candidates(OLD, null, "3.99"))
        .containsExactly(new ExcludeNewerCutoff(OLD, Reason.UPLOAD_TIME));
  }

  @Test
  void usesTodayWhenSdistUploadTimeIsUnknown() {
    assertThat(candidates(null, NEWEST, "3.11"))
        .containsExactly(
            new ExcludeNewerCutoff(Instant.parse("2030-06-15T00:00:00Z"), Reason.TODAY));
  }

  @Test
  void parsesIsoDateOrTimestampWithOffset() {
    assertThat(ExcludeNewerCutoff.parse("2024-01-31"))
        .isEqualTo(new ExcludeNewerCutoff(Instant.parse("2024-01-31T00:00:00Z"), Reason.ASKED));
    assertThat(ExcludeNewerCutoff.parse("2024-01-31T12:00:00+02:00").instant())
        .isEqualTo("2024-01-31T10:00:00Z");
    for (String invalidText :
        List.of("", "yesterday", "2024-13-01", "2024-01-31T12:00:00", "20240131")) {
      assertThatThrownBy(() -> ExcludeNewerCutoff.parse(invalidText))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("'" + invalidText + "' is neither a date");
    }
  }

  @Test
  void parsesDurationAsDaysBeforeToday() {
    for (String weekAgo : List.of("7 days", "P7D", "2024-01-24")) {
      assertThat(ExcludeNewerCutoff.parse(weekAgo, Instant.parse("2024-01-31T15:00:00Z")))
          .isEqualTo(ExcludeNewerCutoff.parse("2024-01-24"));
    }
  }
}
