package org.asaman.rebuild.reproducibility;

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
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.check.compare.diff.BuildDifferenceCause;

/// A build condition, such as the clock or locale, that is changed in a rebuild to test whether a
/// wheel is reproducible.
public enum BuildConditionVariation {
  /// Varies the time that the build sees: 400 days ahead in the first rebuild, and a fixed date in
  /// 2031 in the second.
  CLOCK("+400d", "2031-07-08T09:10:11Z", BuildConditionVariation::withClock),
  /// Varies the number of CPUs that the build sees.
  CPU_COUNT("1", "7", property(SandboxExecutionSettings.PROCESSORS)),
  /// Varies the number of parallel jobs for tools such as make, CMake and Cargo.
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
  /// Changes the kernel version that `uname` reports.
  KERNEL("2.6", "2.6", property(SandboxExecutionSettings.KERNEL)),
  /// Varies the umask, working directory, priority and environment of the process that calls the
  /// sandbox, to check that they do not leak into the build.
  CALLER("other", "other", property(SandboxExecutionSettings.CALLER)),
  /// Varies the directory in which the build runs.
  PATH(
      "/tmp/elsewhere",
      "/tmp/and/in/yet/another-place",
      (variant, directory) -> variant.withBuildRoot(directory.substring(1))),
  HOME(
      "/tmp/home-of-someone",
      "/tmp/homes/other",
      (variant, directory) -> variant.withVariable("HOME", directory)),
  /// Varies the name and numeric ID of the user and group that run the build.
  USER("someone:4321", "other:98", BuildConditionVariation::withUser),
  HOSTNAME("elsewhere", "host-2.example", property(SandboxExecutionSettings.HOST_NAME)),
  /// Varies the umask, which determines the permissions of new files.
  UMASK("077", "002", BuildVariant::withUmask),
  /// Varies the locale through `LC_ALL`, `LANG` and `LANGUAGE`.
  LOCALE(
      "C",
      "POSIX",
      (variant, locale) ->
          variant
              .withVariable("LC_ALL", locale)
              .withVariable("LANG", "tr_TR")
              .withVariable("LANGUAGE", "tr")),
  TIMEZONE("GMT-14", "GMT+12", (variant, zone) -> variant.withVariable("TZ", zone)),
  /// Varies `PYTHONHASHSEED`, which affects the iteration order of Python sets.
  HASH_SEED("4242", "1717", (variant, seed) -> variant.withVariable("PYTHONHASHSEED", seed)),
  /// Varies the order of source files in directory listings.
  FILE_ORDER("reversed", "shuffled", (variant, order) -> variant.withRunnerOption("order", order)),
  /// Varies the modification times of the source files.
  MTIMES(
      "10000000",
      "100000000",
      (variant, seconds) -> variant.withRunnerOption("mtime_spread", Integer.parseInt(seconds))),
  /// Connects the build's output to a terminal, and varies `TERM`.
  TERMINAL(
      "xterm-256color",
      "vt100",
      (variant, terminalType) ->
          variant
              .withRunnerOption("terminal", true)
              .withVariable("TERM", terminalType)
              .withVariable("COLUMNS", "99")),
  /// Sets environment variables that should not affect a build, such as `EDITOR`.
  ENVIRONMENT(
      "CI",
      "BUILD_NUMBER",
      (variant, name) ->
          variant
              .withVariable(name, "true")
              .withVariable("EDITOR", "ed")
              .withVariable("SHLVL", "3"));

  /// The variations under which a reproducible wheel must stay identical. The other variations are
  /// optional, because the build sandbox normally keeps those conditions constant.
  public static final Set<BuildConditionVariation> REQUIRED_FOR_REPRODUCIBILITY =
      EnumSet.of(CLOCK, CPU_COUNT, JOBS, KERNEL, CALLER);

  public static final Set<BuildConditionVariation> ALL =
      EnumSet.allOf(BuildConditionVariation.class);

  private static final DateTimeFormatter FAKETIME_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");

  private final String firstRoundValue;
  private final String secondRoundValue;

  @SuppressWarnings("ImmutableEnumChecker") // The function is stateless.
  private final BiFunction<BuildVariant, String, BuildVariant> applyValue;

  /// Creates a variation with two values to try, one for the first rebuild and one for the second.
  ///
  /// @param applyValue returns a copy of the build settings with the given value applied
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

  /// Returns the cause to report if this variation changes the wheel.
  BuildDifferenceCause toDifferenceCause() {
    return switch (this) {
      case CLOCK, MTIMES -> BuildDifferenceCause.TIME;
      case CALLER, TERMINAL -> BuildDifferenceCause.ENVIRONMENT;
      default -> BuildDifferenceCause.valueOf(name());
    };
  }

  private static BiFunction<BuildVariant, String, BuildVariant> property(String name) {
    return (variant, value) -> variant.withExecutionProperty(name, value);
  }

  private static BuildVariant withClock(BuildVariant variant, String time) {
    return time.startsWith("+")
        ? variant.withExecutionProperty(SandboxExecutionSettings.CLOCK, time)
        : withFrozenClock(variant, time);
  }

  /// Returns a copy of the build settings with the clock frozen at `isoInstant`.
  static BuildVariant withFrozenClock(BuildVariant variant, String isoInstant) {
    // Convert the instant to the build's time zone, because libfaketime expects local time.
    String zone = variant.variable("TZ").orElse("GMT+0");
    // POSIX `TZ` offsets are positive west of Greenwich: `GMT+12` is 12 hours behind UTC.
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

  /// Returns the variation for a value of the `--vary` option, such as `cpu-count`, or empty if the
  /// name is unknown.
  public static Optional<BuildConditionVariation> findByName(String name) {
    return Arrays.stream(values())
        .filter(variation -> variation.toString().equals(name))
        .findFirst();
  }

  /// Formats variations for a report, such as `clock=+400d, jobs=1`. Returns the text `nothing` for
  /// an empty collection.
  static String describe(
      Collection<BuildConditionVariation> variations, ReproducibilityCheckRound round) {
    return variations.isEmpty()
        ? "nothing"
        : variations.stream()
            .map(variation -> variation + "=" + variation.valueForRound(round))
            .collect(Collectors.joining(", "));
  }

  /// Returns the name used on the command line and in reports, such as `cpu-count`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
