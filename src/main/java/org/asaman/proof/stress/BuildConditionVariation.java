package org.asaman.proof.stress;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.execution.action.SandboxExecutionSettings;
import org.asaman.proof.compare.BuildDifferenceCause;

/// One thing that a rebuild has otherwise than the build, and that must not change a wheel.
///
/// The first five are not fixed by a build, and decide the verdict. The others are: they are lifted
/// to see what a package would do without that.
public enum BuildConditionVariation {
  /// The clock: 400 days later, or standing still.
  CLOCK("+400d", "2031-07-08T09:10:11Z", BuildConditionVariation::withClock),
  /// The number of processors that are seen.
  CPU_COUNT(
      "1",
      "7",
      (build, count) -> build.withExecutionProperty(SandboxExecutionSettings.PROCESSORS, count)),
  /// How many jobs build tools are told to run at once.
  JOBS(
      "1",
      "5",
      (build, jobs) ->
          build
              .withVariable("MAKEFLAGS", "-j" + jobs)
              .withVariable("MAX_JOBS", jobs)
              .withVariable("CMAKE_BUILD_PARALLEL_LEVEL", jobs)
              .withVariable("CARGO_BUILD_JOBS", jobs)
              .withVariable("NPY_NUM_BUILD_JOBS", jobs)),
  /// What the kernel calls itself.
  KERNEL(
      "2.6",
      "2.6",
      (build, name) -> build.withExecutionProperty(SandboxExecutionSettings.KERNEL, name)),
  /// Who starts the build: umask, folder, priority and environment outside the sandbox.
  CALLER(
      "other",
      "other",
      (build, caller) -> build.withExecutionProperty(SandboxExecutionSettings.CALLER, caller)),
  /// The folder in which the build runs.
  PATH(
      "/tmp/elsewhere",
      "/tmp/and/in/yet/another-place",
      (build, folder) -> build.withBuildRoot(folder.substring(1))),
  HOME(
      "/tmp/home-of-someone",
      "/tmp/homes/other",
      (build, folder) -> build.withVariable("HOME", folder)),
  /// Name and number of the user and the group.
  USER("someone:4321", "other:98", BuildConditionVariation::withUser),
  HOSTNAME(
      "elsewhere",
      "host-2.example",
      (build, name) -> build.withExecutionProperty(SandboxExecutionSettings.HOST_NAME, name)),
  /// The permissions that new files do not get.
  UMASK("077", "002", BuildVariant::withUmask),
  /// The language and the encoding.
  LOCALE(
      "C",
      "POSIX",
      (build, locale) ->
          build
              .withVariable("LC_ALL", locale)
              .withVariable("LANG", "tr_TR")
              .withVariable("LANGUAGE", "tr")),
  TIMEZONE("GMT-14", "GMT+12", (build, zone) -> build.withVariable("TZ", zone)),
  /// The seed of Python's hashes, which the order of sets comes from.
  HASH_SEED("4242", "1717", (build, seed) -> build.withVariable("PYTHONHASHSEED", seed)),
  /// The order in which the files of the source are listed.
  FILE_ORDER("reversed", "shuffled", (build, order) -> build.withRunnerOption("order", order)),
  /// The times of the source's files.
  MTIMES(
      "10000000",
      "100000000",
      (build, seconds) -> build.withRunnerOption("mtime_spread", Integer.parseInt(seconds))),
  /// A terminal to write to.
  TERMINAL(
      "xterm-256color",
      "vt100",
      (build, type) ->
          build
              .withRunnerOption("terminal", true)
              .withVariable("TERM", type)
              .withVariable("COLUMNS", "99")),
  /// Environment variables that have nothing to do with a build.
  ENVIRONMENT(
      "CI",
      "BUILD_NUMBER",
      (build, name) ->
          build.withVariable(name, "true").withVariable("EDITOR", "ed").withVariable("SHLVL", "3"));

  /// What decides the verdict: no build fixes it.
  public static final Set<BuildConditionVariation> DECIDING =
      EnumSet.of(CLOCK, CPU_COUNT, JOBS, KERNEL, CALLER);

  /// All that may be tried without protection; who starts the build cannot be seen in any.
  public static final Set<BuildConditionVariation> ALL =
      EnumSet.allOf(BuildConditionVariation.class);

  private static final DateTimeFormatter LOCAL = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");

  private final String first;
  private final String second;

  @SuppressWarnings("ImmutableEnumChecker") // a function without state
  private final BiFunction<BuildVariant, String, BuildVariant> change;

  /// @param change has a build vary by one of the two values
  BuildConditionVariation(
      String first, String second, BiFunction<BuildVariant, String, BuildVariant> change) {
    this.first = first;
    this.second = second;
    this.change = change;
  }

  BuildVariant apply(BuildVariant build, ReproducibilityCheckRound round) {
    return change.apply(build, value(round));
  }

  private String value(ReproducibilityCheckRound round) {
    return round == ReproducibilityCheckRound.FIRST ? first : second;
  }

  /// What it shows, mostly of its own name.
  BuildDifferenceCause influence() {
    return switch (this) {
      case CLOCK, MTIMES -> BuildDifferenceCause.TIME;
      case CALLER, TERMINAL -> BuildDifferenceCause.ENVIRONMENT;
      default -> BuildDifferenceCause.valueOf(name());
    };
  }

  private static BuildVariant withClock(BuildVariant build, String time) {
    return time.startsWith("+")
        ? build.withExecutionProperty(SandboxExecutionSettings.CLOCK, time)
        : withClockStopped(build, time);
  }

  /// Lets the clock stand at a moment; libfaketime takes the local time of the build's zone.
  static BuildVariant withClockStopped(BuildVariant build, String moment) {
    String zone = build.variable("TZ").orElse("GMT+0");
    // POSIX counts zones westward.
    int hoursWest = Integer.parseInt(zone.replace("GMT", ""));
    return build.withExecutionProperty(
        SandboxExecutionSettings.CLOCK,
        Instant.parse(moment).atOffset(ZoneOffset.UTC).minusHours(hoursWest).format(LOCAL));
  }

  private static BuildVariant withUser(BuildVariant build, String user) {
    String name = user.split(":")[0];
    return build
        .withExecutionProperty(SandboxExecutionSettings.USER, user)
        .withVariable("USER", name)
        .withVariable("LOGNAME", name);
  }

  /// The variation of a name, as in `--vary`.
  public static Optional<BuildConditionVariation> named(String name) {
    return Arrays.stream(values()).filter(v -> v.toString().equals(name)).findFirst();
  }

  /// Names and values, as reports have them: `clock=+400d, jobs=1`; `nothing` for none.
  static String describe(
      Collection<BuildConditionVariation> variations, ReproducibilityCheckRound round) {
    return variations.isEmpty()
        ? "nothing"
        : variations.stream()
            .map(variation -> variation + "=" + variation.value(round))
            .collect(Collectors.joining(", "));
  }

  /// The name, such as `cpu-count`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
