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
      (variant, count) ->
          variant.withExecutionProperty(SandboxExecutionSettings.PROCESSORS, count)),
  /// How many jobs build tools are told to run at once.
  JOBS(
      "1",
      "5",
      (variant, jobs) ->
          variant
              .withVariable("MAKEFLAGS", "-j" + jobs)
              .withVariable("MAX_JOBS", jobs)
              .withVariable("CMAKE_BUILD_PARALLEL_LEVEL", jobs)
              .withVariable("CARGO_BUILD_JOBS", jobs)
              .withVariable("NPY_NUM_BUILD_JOBS", jobs)),
  /// What the kernel calls itself.
  KERNEL(
      "2.6",
      "2.6",
      (variant, name) -> variant.withExecutionProperty(SandboxExecutionSettings.KERNEL, name)),
  /// Who starts the build: umask, folder, priority and environment outside the sandbox.
  CALLER(
      "other",
      "other",
      (variant, caller) -> variant.withExecutionProperty(SandboxExecutionSettings.CALLER, caller)),
  /// The folder in which the build runs.
  PATH(
      "/tmp/elsewhere",
      "/tmp/and/in/yet/another-place",
      (variant, directory) -> variant.withBuildRoot(directory.substring(1))),
  HOME(
      "/tmp/home-of-someone",
      "/tmp/homes/other",
      (variant, directory) -> variant.withVariable("HOME", directory)),
  /// Name and number of the user and the group.
  USER("someone:4321", "other:98", BuildConditionVariation::withUser),
  HOSTNAME(
      "elsewhere",
      "host-2.example",
      (variant, name) -> variant.withExecutionProperty(SandboxExecutionSettings.HOST_NAME, name)),
  /// The permissions that new files do not get.
  UMASK("077", "002", BuildVariant::withUmask),
  /// The language and the encoding.
  LOCALE(
      "C",
      "POSIX",
      (variant, locale) ->
          variant
              .withVariable("LC_ALL", locale)
              .withVariable("LANG", "tr_TR")
              .withVariable("LANGUAGE", "tr")),
  TIMEZONE("GMT-14", "GMT+12", (variant, zone) -> variant.withVariable("TZ", zone)),
  /// The seed of Python's hashes, which the order of sets comes from.
  HASH_SEED("4242", "1717", (variant, seed) -> variant.withVariable("PYTHONHASHSEED", seed)),
  /// The order in which the files of the source are listed.
  FILE_ORDER("reversed", "shuffled", (variant, order) -> variant.withRunnerOption("order", order)),
  /// The times of the source's files.
  MTIMES(
      "10000000",
      "100000000",
      (variant, seconds) -> variant.withRunnerOption("mtime_spread", Integer.parseInt(seconds))),
  /// A terminal to write to.
  TERMINAL(
      "xterm-256color",
      "vt100",
      (variant, terminalType) ->
          variant
              .withRunnerOption("terminal", true)
              .withVariable("TERM", terminalType)
              .withVariable("COLUMNS", "99")),
  /// Environment variables that have nothing to do with a build.
  ENVIRONMENT(
      "CI",
      "BUILD_NUMBER",
      (variant, name) ->
          variant
              .withVariable(name, "true")
              .withVariable("EDITOR", "ed")
              .withVariable("SHLVL", "3"));

  /// What decides the verdict: no build fixes it.
  public static final Set<BuildConditionVariation> REQUIRED_FOR_REPRODUCIBILITY =
      EnumSet.of(CLOCK, CPU_COUNT, JOBS, KERNEL, CALLER);

  /// All that may be tried without protection; who starts the build cannot be seen in any.
  public static final Set<BuildConditionVariation> ALL =
      EnumSet.allOf(BuildConditionVariation.class);

  private static final DateTimeFormatter FAKETIME_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");

  private final String firstRoundValue;
  private final String secondRoundValue;

  @SuppressWarnings("ImmutableEnumChecker") // a function without state
  private final BiFunction<BuildVariant, String, BuildVariant> applyValue;

  /// @param applyValue has a build vary by one of the two values
  BuildConditionVariation(
      String firstRoundValue,
      String secondRoundValue,
      BiFunction<BuildVariant, String, BuildVariant> applyValue) {
    this.firstRoundValue = firstRoundValue;
    this.secondRoundValue = secondRoundValue;
    this.applyValue = applyValue;
  }

  BuildVariant apply(BuildVariant variant, ReproducibilityCheckRound round) {
    return applyValue.apply(variant, valueForRound(round));
  }

  private String valueForRound(ReproducibilityCheckRound round) {
    return round == ReproducibilityCheckRound.FIRST ? firstRoundValue : secondRoundValue;
  }

  /// What it shows, mostly of its own name.
  BuildDifferenceCause toDifferenceCause() {
    return switch (this) {
      case CLOCK, MTIMES -> BuildDifferenceCause.TIME;
      case CALLER, TERMINAL -> BuildDifferenceCause.ENVIRONMENT;
      default -> BuildDifferenceCause.valueOf(name());
    };
  }

  private static BuildVariant withClock(BuildVariant variant, String time) {
    return time.startsWith("+")
        ? variant.withExecutionProperty(SandboxExecutionSettings.CLOCK, time)
        : withFrozenClock(variant, time);
  }

  /// Lets the clock stand at a moment; libfaketime takes the local time of the build's zone.
  static BuildVariant withFrozenClock(BuildVariant variant, String isoInstant) {
    String zone = variant.variable("TZ").orElse("GMT+0");
    // POSIX counts zones westward.
    int hoursWest = Integer.parseInt(zone.replace("GMT", ""));
    return variant.withExecutionProperty(
        SandboxExecutionSettings.CLOCK,
        Instant.parse(isoInstant)
            .atOffset(ZoneOffset.UTC)
            .minusHours(hoursWest)
            .format(FAKETIME_FORMAT));
  }

  private static BuildVariant withUser(BuildVariant variant, String user) {
    String name = user.split(":")[0];
    return variant
        .withExecutionProperty(SandboxExecutionSettings.USER, user)
        .withVariable("USER", name)
        .withVariable("LOGNAME", name);
  }

  /// The variation of a name, as in `--vary`.
  public static Optional<BuildConditionVariation> findByName(String name) {
    return Arrays.stream(values())
        .filter(variation -> variation.toString().equals(name))
        .findFirst();
  }

  /// Names and values, as reports have them: `clock=+400d, jobs=1`; `nothing` for none.
  static String describe(
      Collection<BuildConditionVariation> variations, ReproducibilityCheckRound round) {
    return variations.isEmpty()
        ? "nothing"
        : variations.stream()
            .map(variation -> variation + "=" + variation.valueForRound(round))
            .collect(Collectors.joining(", "));
  }

  /// The name, such as `cpu-count`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
