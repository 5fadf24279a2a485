package org.asaman.rebuild.search;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.PythonReleaseDates;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder.ToolSelection;
import org.asaman.check.result.recipe.PublisherBuildSettings;
import org.asaman.check.result.recipe.PublisherBuildSettings.FrontEnd;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.gate.facts.RebuildSimilarityLevel;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.host.pins.PackagePins;

/// Guesses the build dependencies and settings that produced a published wheel.
///
/// @param pythonVersions the candidate Python versions, most likely first
/// @param extensionEnvVars the environment variables that make the project build optional extension
///   modules
/// @param mypycSources the `.py` files that the publisher compiled with mypyc
/// @param asamanZipEpochSeconds the wheel's ZIP timestamp, if the publisher appears to have built
///   the wheel with asaman
record WheelBuildSettingsGuesser(
    WheelName wheelName,
    WheelArchiveProperties wheel,
    PublisherUmaskGuesser umaskGuesser,
    SourcePackage source,
    EstimatedWheelBuildDate buildDate,
    boolean releaseHasNativeWheels,
    List<String> pythonVersions,
    List<String> extensionEnvVars,
    Supplier<List<String>> mypycSources,
    boolean hasAuditwheel,
    Optional<Long> asamanZipEpochSeconds,
    Function<Instant, Optional<Version>> newestSetuptoolsAt) {

  /// Old versions of the `wheel` package, each of which formats `METADATA` differently. They are
  /// tried when a rebuild differs from the published wheel.
  private static final List<String> OLD_WHEEL_PACKAGE_REQUIREMENTS =
      List.of("wheel==0.37.1", "wheel==0.34.2", "wheel==0.30.0", "wheel==0.43.0");

  /// The timestamps, in epoch seconds, that build backends use when `SOURCE_DATE_EPOCH` is unset:
  /// 1980-01-01, 2016-01-01 and 2020-02-02.
  private static final Set<Long> BACKEND_DEFAULT_TIMESTAMPS =
      Set.of(315532800L, 1451606400L, 1580601600L);

  /// One combination of Python version, build dependencies and settings that may have produced the
  /// published wheel.
  record BuildSettingsGuess(
      String pythonVersion,
      ToolSelection.Resolved buildDependencies,
      PublisherBuildSettings publisherSettings) {

    BuildSettingsGuess withPython(String version) {
      return new BuildSettingsGuess(version, buildDependencies, publisherSettings);
    }

    BuildSettingsGuess withBuildRequirements(List<String> requirements) {
      return new BuildSettingsGuess(
          pythonVersion,
          new ToolSelection.Resolved(requirements, buildDependencies.cutoff()),
          publisherSettings);
    }

    BuildSettingsGuess withDependencyCutoff(Instant cutoff) {
      return new BuildSettingsGuess(
          pythonVersion,
          new ToolSelection.Resolved(buildDependencies.pins(), cutoff),
          publisherSettings);
    }

    BuildSettingsGuess withSettings(PublisherBuildSettings settings) {
      return new BuildSettingsGuess(pythonVersion, buildDependencies, settings);
    }
  }

  /// Returns the build settings suggested by the published wheel's own metadata, timestamps and
  /// permissions.
  BuildSettingsGuess createInitialGuess() {
    List<String> requirements = wheel.backendRequirements(source.buildSystem());
    return new BuildSettingsGuess(
        pythonVersions.getFirst(),
        new ToolSelection.Resolved(requirements, buildDate.instant()),
        new PublisherBuildSettings(
            FrontEnd.PEP517,
            guessTagOptions("")
                .filter(options ->
                    options.contains(PublisherBuildSettings.STABLE_ABI_OPTION)
                        && source.cargo().isEmpty())
                .orElse(List.of()),
            wheel.timestamps().stream()
                .findFirst()
                .filter(time ->
                    wheel.timestamps().size() == 1 && !BACKEND_DEFAULT_TIMESTAMPS.contains(time))
                // ZIP rounds timestamps down to even seconds, so restore asaman's default
                // timestamp, which is odd.
                .map(time -> time + 1 == WheelTimes.DEFAULT_EPOCH ? time + 1 : time),
            umaskGuesser.guessUmask(),
            umaskGuesser.guessSourcePermissions(),
            wheel.zipSystem(),
            !isBuiltWithoutExtensions(),
            List.of(),
            List.of(),
            findAuditwheelPlatform(wheelName).filter(_ -> hasAuditwheel),
            asamanZipEpochSeconds,
            Optional.empty()));
  }

  /// Guesses the publisher's setuptools or `wheel` version from the formatting of `METADATA`, and
  /// returns build settings that use that version.
  Optional<BuildSettingsGuess> guessFromMetadataStyle() {
    // Make no such guess for a native wheel, where each wrong guess costs a full compilation.
    BuildSettingsGuess baseGuess = createInitialGuess();
    List<String> requirements = baseGuess.buildDependencies().pins();
    return wheel
        .metadataStyle()
        .filter(_ -> !requirements.isEmpty() && !wheel.hasMachineCode())
        .map(style ->
            baseGuess.withBuildRequirements(
                List.of(requirements.getFirst(), style.buildRequirement)));
  }

  /// Returns true if the rebuild is so close to the published wheel that other versions of the
  /// build dependencies need not be tried.
  boolean hasRightBuildDependencies(RebuildComparisonResult comparison) {
    // With an old setuptools, tolerate reordered requirements. Debian's patched setuptools sorted
    // them, and that version is on no index.
    return comparison.similarity().compareTo(RebuildSimilarityLevel.SAME_CONTENT) <= 0
        || (wheel
                .metadataStyle()
                .filter(SetuptoolsMetadataStyle::indicatesOldSetuptools)
                .isPresent()
            && comparison.onlyListsRequirementsDifferently());
  }

  /// Returns the platform tag to pass to `auditwheel repair`: the wheel's manylinux or musllinux
  /// tag with the newest libc version.
  static Optional<String> findAuditwheelPlatform(WheelName name) {
    return name.tags().stream()
        .map(WheelTag::platform)
        .filter(platform -> platform.matches(PublisherBuildSettings.PLATFORM_TAG_REGEX))
        .max(Comparator.comparing(WheelBuildSettingsGuesser::parseLibcVersion));
  }

  /// Returns the libc version that a platform tag requires, such as 2.17 for
  /// `manylinux2014_x86_64`.
  private static Version parseLibcVersion(String platform) {
    String numbers = platform.replaceFirst("^[a-z]+_?(\\d+(_\\d+)?).*", "$1");
    return Version.parse(
        switch (numbers) {
          case "1" -> "2.5";
          case "2010" -> "2.12";
          case "2014" -> "2.17";
          default -> numbers.replace('_', '.');
        });
  }

  /// Returns true if the wheel is the pure-Python variant of a setuptools project that also
  /// publishes native wheels. Compiling extension modules for such a wheel would be wasted work.
  private boolean isBuiltWithoutExtensions() {
    return releaseHasNativeWheels
        && usesSetuptools()
        && !wheel.hasMachineCode()
        && wheelName.isForAnyPlatform();
  }

  /// Returns the build settings to try next, after the build with `guess` failed.
  List<BuildSettingsGuess> guessAfterFailure(BuildSettingsGuess guess, Problem problem) {
    List<BuildSettingsGuess> nextGuesses = new ArrayList<>();
    if (guess.publisherSettings().platform().isPresent()) {
      nextGuesses.add(guess.withSettings(guess.publisherSettings().withoutRepair()));
    }
    // Build dependencies released before this Python version may not run on it, so try newer ones.
    Optional<Instant> pythonDate = PythonReleaseDates.releaseDate(guess.pythonVersion());
    if (pythonDate.isPresent() && guess.buildDependencies().cutoff().isBefore(pythonDate.get())) {
      nextGuesses.add(guess.withDependencyCutoff(pythonDate.get()));
      nextGuesses.add(nextGuesses.getLast().withBuildRequirements(List.of()));
    }
    if (problem instanceof Problem.UnresolvedBuildRequirements) {

      nextGuesses.add(guess.withDependencyCutoff(buildDate.instant().plus(Duration.ofDays(30))));
      nextGuesses.add(guess.withBuildRequirements(List.of()));
    }
    withOtherPythonVersions(guess).limit(3).forEach(nextGuesses::add);
    if (usesSetuptools()) {
      nextGuesses.add(guess.withSettings(guess.publisherSettings().withBdistWheel(List.of())));
    }
    buildDate.lookbackDays().stream()
        .skip(2)
        .map(days -> withOlderDependencies(guess, days))
        .forEach(nextGuesses::add);
    return nextGuesses;
  }

  /// Returns the build requirements that were inferred from the published wheel, such as
  /// `hatchling==1.25.0`, but are missing from `guess`.
  List<String> findOmittedRequirements(BuildSettingsGuess guess) {
    Set<ProjectName> pinnedProjects =
        guess.buildDependencies().pins().stream()
            .map(text -> Requirement.parse(text).name())
            .collect(Collectors.toSet());
    return createInitialGuess().buildDependencies().pins().stream()
        .filter(requirement -> !pinnedProjects.contains(Requirement.parse(requirement).name()))
        .toList();
  }

  private Stream<BuildSettingsGuess> withOtherPythonVersions(BuildSettingsGuess guess) {
    return pythonVersions.stream()
        .filter(pythonVersion -> !pythonVersion.equals(guess.pythonVersion()))
        .map(guess::withPython);
  }

  /// Returns a copy of `guess` with an older setuptools: the version that was current `daysBack`
  /// days before the guessed build date.
  private BuildSettingsGuess withOlderSetuptools(BuildSettingsGuess guess, int daysBack) {
    List<String> requirements = new ArrayList<>(guess.buildDependencies().pins());
    requirements.removeIf(requirement -> requirement.startsWith("setuptools"));
    newestSetuptoolsAt
        .apply(guess.buildDependencies().cutoff().minus(Duration.ofDays(daysBack)))
        .ifPresent(version -> requirements.add("setuptools==" + version));
    return guess.withBuildRequirements(requirements);
  }

  private BuildSettingsGuess withOlderDependencies(BuildSettingsGuess guess, int days) {
    return guess.withDependencyCutoff(buildDate.instant().minus(Duration.ofDays(days)));
  }

  /// Returns the build settings to try next, based on how the wheel built with `guess` differs from
  /// the published wheel.
  List<BuildSettingsGuess> guessAfterComparison(
      BuildSettingsGuess guess, RebuildComparisonResult comparison) {
    List<BuildSettingsGuess> nextGuesses = new ArrayList<>();
    PublisherBuildSettings publisherSettings = guess.publisherSettings();
    if (comparison.differsOnlyInMachineCode() && publisherSettings.platform().isPresent()) {
      PublisherBuildSettings.COMMON_SOURCE_DIRECTORIES.stream()
          .skip(1)
          .map(publisherSettings::withSourceDirectory)
          .forEach(settings -> nextGuesses.add(guess.withSettings(settings)));
    }
    if (comparison.similarity() == RebuildSimilarityLevel.IDENTICAL
        || comparison.differsOnlyInMachineCode()) {
      return nextGuesses; // Further attempts would recompile everything for no gain.
    }
    if (comparison.similarity() == RebuildSimilarityLevel.IDENTICAL_WITH_CLOCK) {
      // A timestamp shared by all files may be the backend's default, so try without
      // SOURCE_DATE_EPOCH. setuptools has no such default.
      if (publisherSettings.sourceDateEpoch().isPresent() && !usesSetuptools()) {
        nextGuesses.add(guess.withSettings(publisherSettings.withoutSourceDateEpoch()));
      }
      return nextGuesses;
    }
    if (!comparison.hasSameFileName() && usesSetuptools()) {
      guessTagOptions(comparison.rebuiltWheel().fileName())
          .ifPresent(options ->
              nextGuesses.add(guess.withSettings(publisherSettings.withBdistWheel(options))));
    }
    if (comparison.rebuiltHasMachineCode() && !wheel.hasMachineCode()) {
      nextGuesses.add(guess.withSettings(publisherSettings.withExtensions(false, List.of())));
    }
    boolean lacksMachineCode = !comparison.rebuiltHasMachineCode() && wheel.hasMachineCode();
    if (lacksMachineCode && !extensionEnvVars.isEmpty()) {
      nextGuesses.addFirst(withExtensionEnvVars(guess, extensionEnvVars));
      if (extensionEnvVars.size() > 1) {
        extensionEnvVars.forEach(
            envVar -> nextGuesses.add(withExtensionEnvVars(guess, List.of(envVar))));
      }
    } else if (lacksMachineCode && !mypycSources.get().isEmpty()) {
      nextGuesses.addFirst(withMypyc(guess));
    }
    if (comparison.causes().contains(VerificationResultCause.MODES)) {
      umaskGuesser
          .listAlternativeSettings(publisherSettings)
          .forEach(settings -> nextGuesses.add(guess.withSettings(settings)));
    }
    List<VerificationFinding> installedFileFindings =
        RebuildComparisonResult.selectFindingsForRanking(comparison.findings()).stream()
            .filter(VerificationFinding::isFileOutsideDistInfo)
            .toList();
    if (publisherSettings.sourceDateEpoch().filter(time -> time % 2 == 0).isPresent()
        && !installedFileFindings.isEmpty()) {
      // The real timestamp may be one second later, because ZIP rounds down. Try that first if a
      // file changed; it rarely explains an added or missing file.
      boolean hasChangedFile =
          installedFileFindings.stream()
              .anyMatch(finding -> finding.existsInPublished() && finding.existsInReference());
      nextGuesses.add(
          hasChangedFile ? 0 : nextGuesses.size(),
          guess.withSettings(publisherSettings.withEpochOneSecondLater()));
    }
    if (hasRightBuildDependencies(comparison) || comparison.differsOnlyByExtraFiles()) {
      return nextGuesses;
    }
    List<String> requirements = guess.buildDependencies().pins();
    if (wheel.generator().filter(BuildBackendNameAndVersion::usesInstalledWheelPackage).isPresent()
        && requirements.stream().anyMatch(requirement -> requirement.startsWith("setuptools=="))) {
      // This setuptools version lets the installed `wheel` package write `METADATA`.
      OLD_WHEEL_PACKAGE_REQUIREMENTS.forEach(wheelRequirement ->
          nextGuesses.add(
              guess.withBuildRequirements(List.of(requirements.getFirst(), wheelRequirement))));
    }
    boolean isSetuptoolsVersionUnknown =
        requirements.isEmpty() || requirements.getFirst().startsWith("wheel==");
    if (isSetuptoolsVersionUnknown || !installedFileFindings.isEmpty()) {
      for (int days : buildDate.lookbackDays()) {
        nextGuesses.add(
            isSetuptoolsVersionUnknown
                ? withOlderSetuptools(guess, days)
                : withOlderDependencies(guess, days));
      }
    }
    if (publisherSettings.frontEnd() == FrontEnd.PEP517 && usesSetuptools()) {
      nextGuesses.add(guess.withSettings(publisherSettings.withBdistWheel(List.of())));
    }
    withOtherPythonVersions(guess).forEach(nextGuesses::add);
    return nextGuesses;
  }

  /// Returns `guess` with the given environment variables set, to make the project build its
  /// optional extension modules.
  private BuildSettingsGuess withExtensionEnvVars(BuildSettingsGuess guess, List<String> envVars) {
    List<String> requirements = new ArrayList<>(guess.buildDependencies().pins());
    requirements.addAll(PackagePins.impliedBuildTools(envVars, source.name()));
    PublisherBuildSettings extensionSettings =
        guess.publisherSettings().withExtensions(true, envVars);
    // Use `setup.py bdist_wheel` for mypyc. The PEP 517 hooks would run mypyc twice in one process,
    // which crashes mypy's own setup.py.
    boolean needsBdistWheel =
        usesSetuptools() && envVars.stream().anyMatch(envVar -> envVar.contains("MYPYC"));
    return guess
        .withBuildRequirements(requirements)
        .withSettings(
            needsBdistWheel
                ? extensionSettings.withBdistWheel(extensionSettings.options())
                : extensionSettings);
  }

  /// Returns a copy of `guess` that compiles the published wheel's mypyc modules.
  private BuildSettingsGuess withMypyc(BuildSettingsGuess guess) {
    // Some projects enable mypyc only in their release workflow, so the sdist does not declare
    // these requirements.
    List<String> requirements = new ArrayList<>(guess.buildDependencies().pins());
    requirements.addAll(List.of("setuptools", "mypy"));
    return guess
        .withBuildRequirements(requirements)
        .withSettings(guess.publisherSettings().withMypyc(mypycSources.get()));
  }

  private boolean usesSetuptools() {
    return source.buildSystem().backend().startsWith("setuptools");
  }

  /// Returns the `bdist_wheel` options needed to reproduce the published wheel's tags, such as
  /// `--universal` for `py2.py3`.
  private Optional<List<String>> guessTagOptions(String rebuiltWheelFileName) {
    Set<String> pythonTags =
        wheelName.tags().stream().map(WheelTag::interpreter).collect(Collectors.toSet());
    if (pythonTags.equals(Set.of("py2", "py3"))) {
      return Optional.of(List.of("--universal"));
    }
    if (pythonTags.size() > 1) {
      return Optional.empty();
    }
    String pythonTag = pythonTags.iterator().next();
    if (pythonTag.matches(PublisherBuildSettings.PYTHON_TAG_REGEX)
        && wheelName.tags().stream().allMatch(tag -> tag.abi().equals("abi3"))) {
      return Optional.of(List.of(PublisherBuildSettings.STABLE_ABI_OPTION, pythonTag));
    }
    return rebuiltWheelFileName.contains("-" + pythonTag + "-")
            || !pythonTag.matches(PublisherBuildSettings.PYTHON_TAG_REGEX)
        ? Optional.empty()
        : Optional.of(List.of("--python-tag", pythonTag));
  }
}
