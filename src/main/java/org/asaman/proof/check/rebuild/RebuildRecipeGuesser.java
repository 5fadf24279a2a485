package org.asaman.proof.check.rebuild;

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
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder.ToolSelection;
import org.asaman.engine.buildenv.resolver.PythonReleaseDates;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.recipe.PublisherBuildSettings;
import org.asaman.proof.recipe.PublisherBuildSettings.FrontEnd;

/// Which recipes are plausible for one hosted wheel: the first from what it tells of its making,
/// the further ones from what differs when one was tried.
///
/// @param buildDate when the wheel was uploaded, or what comes nearest to that
/// @param releaseHasNativeWheels whether the release has wheels with machine code too
/// @param pythonVersions the minor versions that may have built it, the likeliest first
/// @param extensionFlags variables by which the build script is asked for extension modules
/// @param mypycSources the modules that the wheel has compiled with mypyc
/// @param hasAuditwheel whether wheels can be repaired where they are built
/// @param canonicalEpochSeconds the time of its files, if asaman wrote the wheel
/// @param newestSetuptoolsAt the newest setuptools of a moment
record RebuildRecipeGuesser(
    WheelName wheelName,
    WheelArchiveProperties wheel,
    PublisherUmaskGuesser umaskGuesser,
    SourcePackage source,
    EstimatedWheelBuildDate buildDate,
    boolean releaseHasNativeWheels,
    List<String> pythonVersions,
    List<String> extensionFlags,
    Supplier<List<String>> mypycSources,
    boolean hasAuditwheel,
    Optional<Long> canonicalEpochSeconds,
    Function<Instant, Optional<Version>> newestSetuptoolsAt) {

  /// Setuptools uses an installed `wheel` before its own copy: releases that wrote METADATA each in
  /// another way.
  private static final List<String> OLD_WHEEL_PACKAGE_REQUIREMENTS =
      List.of("wheel==0.37.1", "wheel==0.34.2", "wheel==0.30.0", "wheel==0.43.0");

  /// What tools write where nobody tells them the time: 1980, 2016 and 2020-02-02.
  private static final Set<Long> BACKEND_DEFAULT_TIMESTAMPS =
      Set.of(315532800L, 1451606400L, 1580601600L);

  /// How a hosted wheel may have been made: one point of the space that is searched.
  ///
  /// @param pythonVersion the minor version of the interpreter
  record RecipeGuess(
      String pythonVersion,
      ToolSelection.Resolved tools,
      PublisherBuildSettings publisherSettings) {

    RecipeGuess withPython(String version) {
      return new RecipeGuess(version, tools, publisherSettings);
    }

    RecipeGuess withToolRequirements(List<String> requirements) {
      return new RecipeGuess(
          pythonVersion,
          new ToolSelection.Resolved(requirements, tools.cutoff()),
          publisherSettings);
    }

    RecipeGuess withToolCutoff(Instant cutoff) {
      return new RecipeGuess(
          pythonVersion, new ToolSelection.Resolved(tools.pins(), cutoff), publisherSettings);
    }

    RecipeGuess withSettings(PublisherBuildSettings settings) {
      return new RecipeGuess(pythonVersion, tools, settings);
    }
  }

  /// What the wheel itself says.
  RecipeGuess initialGuess() {
    List<String> requirements =
        wheel
            .generator()
            .map(backend -> backend.toBuildRequirements(source.buildSystem()))
            .orElse(List.of());
    return new RecipeGuess(
        pythonVersions.getFirst(),
        new ToolSelection.Resolved(requirements, buildDate.instant()),
        new PublisherBuildSettings(
            FrontEnd.PEP517,
            guessTagOptions("")
                .filter(options ->
                    options.contains(PublisherBuildSettings.STABLE_ABI_OPTION)
                        && source.cargo().isEmpty())
                .orElse(List.of()),
            wheel
                .latestTimestamp()
                .filter(time ->
                    wheel.timestamps().size() == 1 && !BACKEND_DEFAULT_TIMESTAMPS.contains(time))
                // ZIP has even seconds only, and the time of asaman is odd.
                .map(time -> time + 1 == BuildSettings.DEFAULT_EPOCH ? time + 1 : time),
            umaskGuesser.guessUmask(),
            umaskGuesser.guessSourcePermissions(),
            wheel.zipSystem(),
            !isBuiltWithoutExtensions(),
            List.of(),
            List.of(),
            findAuditwheelPlatform(wheelName).filter(_ -> hasAuditwheel),
            canonicalEpochSeconds,
            Optional.empty()));
  }

  /// The first guess with the tool that the style of METADATA points to. A style can mislead, so
  /// this is left out where a wrong guess would cost a compilation.
  Optional<RecipeGuess> guessFromMetadataStyle() {
    RecipeGuess baseGuess = initialGuess();
    List<String> requirements = baseGuess.tools().pins();
    return wheel
        .metadataStyle()
        .filter(_ -> !requirements.isEmpty() && !wheel.hasMachineCode())
        .map(style ->
            baseGuess.withToolRequirements(
                List.of(requirements.getFirst(), style.toolRequirement)));
  }

  /// Whether a rebuild has all that the choice of tools can give.
  boolean hasRightTools(RebuildComparisonResult comparison) {
    // The named `wheel` writes the requirements. Debian's old setuptools sorts them first, and no
    // index has that one.
    return comparison.similarity().compareTo(RebuildSimilarityLevel.SAME_CONTENT) <= 0
        || (wheel
                .metadataStyle()
                .filter(SetuptoolsMetadataStyle::indicatesOldSetuptools)
                .isPresent()
            && comparison.onlyListsRequirementsDifferently());
  }

  /// The platform that the wheel was repaired for: the newest of those that it names.
  static Optional<String> findAuditwheelPlatform(WheelName name) {
    return name.tags().stream()
        .map(WheelTag::platform)
        .filter(platform -> platform.matches(PublisherBuildSettings.PLATFORM_TAG_REGEX))
        .max(Comparator.comparing(RebuildRecipeGuesser::parseLibcVersion));
  }

  /// The version of the C library that a platform tag asks for.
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

  /// A pure wheel beside others with machine code was built without it: compiling is in vain.
  private boolean isBuiltWithoutExtensions() {
    return releaseHasNativeWheels
        && usesSetuptools()
        && !wheel.hasMachineCode()
        && wheelName.isForAnyPlatform();
  }

  /// What may be meant if this one gave no wheel.
  List<RecipeGuess> guessAfterFailure(RecipeGuess guess, Problem problem) {
    List<RecipeGuess> nextGuesses = new ArrayList<>();
    if (guess.publisherSettings().platform().isPresent()) {
      nextGuesses.add(guess.withSettings(guess.publisherSettings().withoutRepair()));
    }
    // Tools that are older than the Python here may not run on it.
    PythonReleaseDates.releaseDate(guess.pythonVersion())
        .filter(guess.tools().cutoff()::isBefore)
        .map(guess::withToolCutoff)
        .ifPresent(newerToolsGuess -> {
          nextGuesses.add(newerToolsGuess);
          nextGuesses.add(newerToolsGuess.withToolRequirements(List.of()));
        });
    if (problem instanceof Problem.UnresolvedBuildRequirements) {

      nextGuesses.add(guess.withToolCutoff(buildDate.instant().plus(Duration.ofDays(30))));
      nextGuesses.add(guess.withToolRequirements(List.of()));
    }
    withOtherPythonVersions(guess).limit(3).forEach(nextGuesses::add);
    if (usesSetuptools()) {
      nextGuesses.add(guess.withSettings(guess.publisherSettings().withBdistWheel(List.of())));
    }
    buildDate.lookbackDays().stream()
        .skip(2)
        .map(days -> withOlderTools(guess, days))
        .forEach(nextGuesses::add);
    return nextGuesses;
  }

  /// What the wheel names as its tools, and a guess does without.
  List<String> findOmittedTools(RecipeGuess guess) {
    Set<ProjectName> pinnedProjects = parseProjectNames(guess.tools().pins());
    return initialGuess().tools().pins().stream()
        .filter(requirement -> !pinnedProjects.contains(Requirement.parse(requirement).name()))
        .toList();
  }

  private static Set<ProjectName> parseProjectNames(List<String> requirements) {
    return requirements.stream()
        .map(text -> Requirement.parse(text).name())
        .collect(Collectors.toSet());
  }

  private Stream<RecipeGuess> withOtherPythonVersions(RecipeGuess guess) {
    return pythonVersions.stream()
        .filter(pythonVersion -> !pythonVersion.equals(guess.pythonVersion()))
        .map(guess::withPython);
  }

  /// With the setuptools of an earlier day, and all else as it was.
  private RecipeGuess withOlderSetuptools(RecipeGuess guess, int days) {
    List<String> requirements = new ArrayList<>(guess.tools().pins());
    requirements.removeIf(requirement -> requirement.startsWith("setuptools"));
    newestSetuptoolsAt
        .apply(guess.tools().cutoff().minus(Duration.ofDays(days)))
        .ifPresent(version -> requirements.add("setuptools==" + version));
    return guess.withToolRequirements(requirements);
  }

  private RecipeGuess withOlderTools(RecipeGuess guess, int days) {
    return guess.withToolCutoff(buildDate.instant().minus(Duration.ofDays(days)));
  }

  /// What may be meant if this one came so near.
  List<RecipeGuess> guessAfterComparison(RecipeGuess guess, RebuildComparisonResult comparison) {
    List<RecipeGuess> nextGuesses = new ArrayList<>();
    if (comparison.differsOnlyInMachineCode() && guess.publisherSettings().platform().isPresent()) {
      PublisherBuildSettings.COMMON_SOURCE_DIRECTORIES.stream()
          .skip(1)
          .forEach(buildDirectory ->
              nextGuesses.add(
                  guess.withSettings(
                      guess.publisherSettings().withSourceDirectory(buildDirectory))));
    }
    if (comparison.similarity() == RebuildSimilarityLevel.IDENTICAL
        || comparison.differsOnlyInMachineCode()) {
      return nextGuesses; // each further try would compile it all again
    }
    PublisherBuildSettings publisherSettings = guess.publisherSettings();
    if (comparison.similarity() == RebuildSimilarityLevel.IDENTICAL_WITH_CLOCK) {
      // One time for all files may be the backend's own. Setuptools has none.
      if (publisherSettings.sourceDateEpoch().isPresent() && !usesSetuptools()) {
        nextGuesses.add(guess.withSettings(publisherSettings.withoutSourceDateEpoch()));
      }
      return nextGuesses;
    }
    if (!comparison.hasSameName() && usesSetuptools()) {
      guessTagOptions(comparison.rebuiltWheel().fileName())
          .ifPresent(options ->
              nextGuesses.add(guess.withSettings(publisherSettings.withBdistWheel(options))));
    }
    if (comparison.rebuiltHasMachineCode() && !wheel.hasMachineCode()) {
      nextGuesses.add(guess.withSettings(publisherSettings.withExtensions(false, List.of())));
    }
    if (!comparison.rebuiltHasMachineCode()
        && wheel.hasMachineCode()
        && !extensionFlags.isEmpty()) {
      nextGuesses.addFirst(withExtensionFlags(guess, extensionFlags));
      if (extensionFlags.size() > 1) {
        extensionFlags.forEach(flag -> nextGuesses.add(withExtensionFlags(guess, List.of(flag))));
      }
    }
    if (!comparison.rebuiltHasMachineCode() && extensionFlags.isEmpty() && wheel.hasMachineCode()) {
      withMypyc(guess).ifPresent(nextGuesses::addFirst);
    }
    if (comparison.causes().contains(MismatchOrFailureCause.MODES)) {
      umaskGuesser
          .listAlternativeSettings(publisherSettings)
          .forEach(settings -> nextGuesses.add(guess.withSettings(settings)));
    }
    List<VerificationFinding> installedFileFindings =
        RebuildComparisonResult.findingsForRanking(comparison.findings()).stream()
            .filter(VerificationFinding::isFileOutsideDistInfo)
            .toList();
    if (publisherSettings.sourceDateEpoch().filter(time -> time % 2 == 0).isPresent()
        && !installedFileFindings.isEmpty()) {
      // The time often explains a changed file, but rarely an added or missing one.
      boolean hasChangedFile =
          installedFileFindings.stream()
              .anyMatch(finding -> finding.existsInPublished() && finding.existsInReference());
      nextGuesses.add(
          hasChangedFile ? 0 : nextGuesses.size(),
          guess.withSettings(publisherSettings.withEpochOneSecondLater()));
    }
    if (hasRightTools(comparison) || comparison.differsOnlyByExtraFiles()) {
      return nextGuesses;
    }
    List<String> requirements = guess.tools().pins();
    if (wheel.generator().filter(BuildBackendNameAndVersion::usesInstalledWheelPackage).isPresent()
        && requirements.stream().anyMatch(requirement -> requirement.startsWith("setuptools=="))) {
      OLD_WHEEL_PACKAGE_REQUIREMENTS.forEach(wheelRequirement ->
          nextGuesses.add(
              guess.withToolRequirements(List.of(requirements.getFirst(), wheelRequirement))));
    }
    boolean isSetuptoolsVersionUnknown =
        requirements.isEmpty() || requirements.getFirst().startsWith("wheel==");
    if (isSetuptoolsVersionUnknown || !installedFileFindings.isEmpty()) {
      buildDate
          .lookbackDays()
          .forEach(days ->
              nextGuesses.add(
                  isSetuptoolsVersionUnknown
                      ? withOlderSetuptools(guess, days)
                      : withOlderTools(guess, days)));
    }
    if (publisherSettings.frontEnd() == FrontEnd.PEP517 && usesSetuptools()) {
      nextGuesses.add(guess.withSettings(publisherSettings.withBdistWheel(List.of())));
    }
    withOtherPythonVersions(guess).forEach(nextGuesses::add);
    return nextGuesses;
  }

  /// With the extension modules that a build script makes only when it is asked to.
  private RecipeGuess withExtensionFlags(RecipeGuess guess, List<String> flags) {
    List<String> requirements = new ArrayList<>(guess.tools().pins());
    requirements.addAll(PackagePins.impliedBuildTools(flags, source.name()));
    PublisherBuildSettings extensionSettings =
        guess.publisherSettings().withExtensions(true, flags);
    // The backend's two hooks would run mypyc twice in one process, which mypy's own setup.py does
    // not survive.
    boolean needsBdistWheel =
        usesSetuptools() && flags.stream().anyMatch(flag -> flag.contains("MYPYC"));
    return guess
        .withToolRequirements(requirements)
        .withSettings(
            needsBdistWheel
                ? extensionSettings.withBdistWheel(extensionSettings.options())
                : extensionSettings);
  }

  /// Some projects change to setuptools and mypyc only when they publish.
  private Optional<RecipeGuess> withMypyc(RecipeGuess guess) {
    List<String> requirements = new ArrayList<>(guess.tools().pins());
    requirements.addAll(List.of("setuptools", "mypy"));
    return Optional.of(mypycSources.get())
        .filter(modules -> !modules.isEmpty())
        .map(modules ->
            guess
                .withToolRequirements(requirements)
                .withSettings(guess.publisherSettings().withMypyc(modules)));
  }

  private boolean usesSetuptools() {
    return source.buildSystem().backend().startsWith("setuptools");
  }

  /// A wheel for Python 2 and 3 was asked for as such; one for a certain Python built by it.
  private Optional<List<String>> guessTagOptions(String rebuiltName) {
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
    return rebuiltName.contains("-" + pythonTag + "-")
            || !pythonTag.matches(PublisherBuildSettings.PYTHON_TAG_REGEX)
        ? Optional.empty()
        : Optional.of(List.of("--python-tag", pythonTag));
  }
}
