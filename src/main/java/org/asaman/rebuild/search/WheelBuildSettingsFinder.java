package org.asaman.rebuild.search;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder.ToolSelection;
import org.asaman.build.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.recipe.HermeticRebuildSettings;
import org.asaman.check.result.recipe.PublisherBuildSettings;
import org.asaman.check.result.recipe.RebuildCompilerSettings;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.CanonicalWheel;
import org.asaman.gate.facts.RebuildSimilarityLevel;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.rebuild.recipe.RecipeBuilder;
import org.asaman.rebuild.search.WheelBuildSettingsGuesser.BuildSettingsGuess;

/// Searches for the Python version, build dependencies and settings that best reproduce a published
/// wheel.
///
/// @param pathsNotFromSdist the wheel's files that are already known to have no match in the sdist
record WheelBuildSettingsFinder(
    WheelRebuildInputs context,
    WheelRebuildResultBuilder resultBuilder,
    PerReleaseRebuildCache releaseCache,
    Set<String> pathsNotFromSdist,
    RebuildInterpreterSelector interpreters,
    int maxAttempts,
    boolean checksMachineCode,
    ProgressListener listener) {
  /// The search gives up after this many consecutive builds that come no closer to the published
  /// wheel.
  private static final int MAX_ATTEMPTS_WITHOUT_PROGRESS = 12;

  /// Rebuilds a wheel once with the build settings from a user-supplied file, and compares the
  /// result with the published wheel.
  WheelRebuildAttempt rebuildFromSettingsFile(WheelToVerify.ByRecipe request)
      throws InterruptedException {
    RebuildRecipe recipe = request.recipe();
    resultBuilder.attemptCount = 1;
    listener.onEvent(new ProgressEvent.Phase(request.release().displayName(), "recipe"));
    PublishedWheelRebuilder rebuilder =
        recipe.hermetic().isPresent()
            ? interpreters.preferredRebuilder()
            : requireRebuilder(request);
    new RebuildSettingsFileValidator(
            context.source(), context.sdistListing(), publishedWheel(), request)
        .validate(rebuilder);
    ToolSelection tools = new RecipeBuilder(recipe).pinBuildDependenciesByHash(request.file());
    PublishedWheelRebuilder.RebuiltWheel rebuiltWheel =
        new RecipeBuilder(recipe).build(rebuilder, context.source(), context.sdistListing(), tools);
    return new WheelRebuildAttempt(recipe, context.comparer().compare(rebuiltWheel), List.of());
  }

  /// Returns the rebuilder that has the Python and the root file system of the recipe.
  private PublishedWheelRebuilder requireRebuilder(WheelToVerify.ByRecipe request) {
    RebuildRecipe recipe = request.recipe();
    PublishedWheelRebuilder rebuilder =
        interpreters
            .findRebuilder(recipe.pythonMinorVersion())
            .orElseThrow(() ->
                RebuildInterpreterSelector.missingInterpreterError(
                    "Python " + recipe.pythonMinorVersion(),
                    request.file() + " requires this version, which was not found",
                    Hint.of("install it, or pass its path with `--python`")));
    Optional<String> rootfsDigest = rebuilder.rootfs().map(rootfs -> rootfs.digest().toString());
    if (!recipe.root().equals(rootfsDigest)) {
      throw AsamanException.badFile(
          request.file(),
          recipe.root().isPresent()
              ? Message.of("this rebuild requires a specific root file system")
                  .withDetail("expected: " + recipe.root().get())
                  .withHints(Hint.of("pass the image of the recorded build with `--root`"))
              : Message.of(
                  "the recorded build used no root file system image", Hint.of("remove `--root`")));
    }
    return rebuilder;
  }

  WheelRebuildAttempt findClosestRebuild() throws InterruptedException {
    PublishedWheelFile wheel = publishedWheel();

    Optional<Long> canonicalTime =
        CanonicalWheel.findCanonicalTimestamp(
            wheel.file(), wheel.file().resolveSibling("canonical"));
    NativeDependencyScanner sourceScanner = context.scanSource();
    // Use only the lock's cutoff date and version constraints for Python packages, so that a lock
    // inside the sdist cannot add a build dependency.
    Optional<BuildLock> lock =
        sourceScanner
            .readProjectLock()
            .map(projectLock -> HermeticBuildDetector.selectTargetLock(projectLock, wheel.name()));
    EstimatedWheelBuildDate date = estimateBuildDate(lock, canonicalTime);
    resultBuilder.buildDate = Optional.of(date);
    // Apply the pinned toolchain even if the wheel does not look like asaman's output, because the
    // uploader controls the archive format.
    List<HermeticRebuildSettings> hermeticSettings =
        lock.map(targetLock ->
                HermeticBuildDetector.findCandidateSettings(
                    targetLock, wheel.name(), wheel.properties().hasMachineCode(), canonicalTime))
            .orElse(List.of());
    if (!hermeticSettings.isEmpty()) {
      InstallerBuildSettings buildConstraints =
          lock.orElseThrow()
              .projectEntry()
              .installer()
              .filterByKind(InstallerBuildSettings.Kind.BUILD_CONSTRAINT_DEPENDENCIES);
      return searchWithPinnedCompilers(
          hermeticSettings, context.source().with(buildConstraints), date.instant());
    }

    List<String> pythonVersions = selectPythonVersions(date);
    WheelBuildSettingsGuesser guesser =
        new WheelBuildSettingsGuesser(
            wheel.name(),
            wheel.properties(),
            new PublisherUmaskGuesser(wheel.properties(), context.sdistListing()),
            context.source(),
            date,
            context.publishedFiles().releaseHasNativeWheels(),
            pythonVersions,
            sourceScanner.findExtensionFlags(),
            new Lazy<>(() ->
                checksMachineCode
                    ? PublisherCompilerGuesser.of(wheel)
                        .findMypycSources(wheel.properties().files().keySet())
                    : List.of()),
            interpreters
                .preferredRebuilder()
                .rootfs()
                .flatMap(rootfs -> rootfs.findProgram("auditwheel"))
                .isPresent(),
            canonicalTime,
            resultBuilder.fetcher::findNewestSetuptoolsAt);
    Optional<WheelRebuildAttempt> reusableRebuild = findReusableRebuild(pythonVersions);
    if (reusableRebuild.isPresent()) {
      return reusableRebuild.get();
    }
    WheelRebuildAttempt closestRebuild = searchWithCompilerFallback(guesser);
    if (checksMachineCode) {
      closestRebuild = rebuildWithPublisherCython(closestRebuild);
    }
    releaseCache.rebuilds.add(closestRebuild);
    return closestRebuild;
  }

  private EstimatedWheelBuildDate estimateBuildDate(
      Optional<BuildLock> lock, Optional<Long> canonicalTime) {
    return EstimatedWheelBuildDate.estimate(
        interpreters
            .preferredRebuilder()
            .requestedCutoff()
            .or(() ->
                lock.filter(targetLock ->
                        canonicalTime.isPresent() || targetLock.hermeticToolchain().isPresent())
                    .flatMap(targetLock -> targetLock.projectEntry().cutoff())
                    .map(ExcludeNewerCutoff::instant))
            .or(() ->
                canonicalTime.flatMap(time ->
                    EstimatedWheelBuildDate.findAsamanReleaseDate(time, context.sdistListing())))
            .or(resultBuilder::publicationTime),
        publishedWheel().properties(),
        context.publishedFiles().sdist(),
        context.sdistListing());
  }

  /// Returns the installed Python versions that can rebuild the wheel, starting with the one that
  /// the publisher most likely used.
  ///
  /// @throws AsamanException if no installed version is suitable
  private List<String> selectPythonVersions(EstimatedWheelBuildDate date) {
    Optional<String> requiresPython = context.publishedFiles().sdist().requiresPython();
    interpreters.requireCompatibleInterpreter(publishedWheel().name());
    List<String> pythonVersions =
        interpreters.rankPythonVersions(date.instant(), requiresPython, publishedWheel().name());
    if (pythonVersions.isEmpty()) {
      throw new AsamanException(
          new Problem.UnresolvedBuildRequirements(
              context.source().subject(),
              List.of("the package requires Python " + requiresPython.orElse("")),
              Hint.of("pass the path of a Python that the package supports with `--python`")));
    }
    return pythonVersions;
  }

  /// Searches with this machine's compiler. If machine code is to be verified and that search
  /// produces none, searches again with the publisher's compiler version. The machine may have no
  /// compiler, or one that is too old or too new for the package.
  private WheelRebuildAttempt searchWithCompilerFallback(WheelBuildSettingsGuesser guesser)
      throws InterruptedException {
    if (!checksMachineCode || !LinuxTargetPlatform.BUILD_HOST.isCurrent()) {
      return searchGuesses(guesser, Optional.empty());
    }
    WheelRebuildAttempt closest;
    try {
      closest = searchGuesses(guesser, Optional.empty());
    } catch (AsamanException e) {
      if (!(e.problem() instanceof Problem.BuildFailed)) {
        throw e;
      }
      return searchWithPublisherCompiler(guesser).orElseThrow(() -> e);
    }
    if (closest.comparison().rebuiltHasMachineCode()
        || !publishedWheel().properties().hasMachineCode()
        || publishedWheel().name().isForAnyPlatform()) {
      return closest;
    }
    // A package whose extension modules are optional gives a pure wheel if they do not compile.
    try {
      return searchWithPublisherCompiler(guesser)
          .filter(attempt -> attempt.comparison().rebuiltHasMachineCode())
          .orElse(closest);
    } catch (AsamanException e) {
      // An outage must not hide the differences that the first search has found.
      return e.problem().isTransient()
          ? new WheelRebuildAttempt(
              closest.recipe(),
              closest.comparison().withCause(VerificationResultCause.NO_ANSWER),
              closest.omittedRequirements())
          : closest;
    }
  }

  /// Repeats [#searchGuesses] with the publisher's compiler version, and counts the attempts from
  /// zero. Returns empty if the published wheel names no compiler that asaman can download.
  private Optional<WheelRebuildAttempt> searchWithPublisherCompiler(
      WheelBuildSettingsGuesser guesser) throws InterruptedException {
    PublisherCompilerGuesser compilerGuesser = PublisherCompilerGuesser.of(publishedWheel());
    resultBuilder.unstableRustRemark = compilerGuesser.describeUnstableRust();
    CondaToolchainProvider toolchainProvider =
        interpreters.preferredRebuilder().toolchainProvider();
    List<ToolchainSpec> specs = compilerGuesser.guessToolchains(toolchainProvider::listVersions);
    if (specs.isEmpty()) {
      return Optional.empty();
    }
    resultBuilder.attemptCount = 0;
    List<RebuildCompilerSettings> settings =
        compilerGuesser.guessSettingsForToolchain(
            toolchainProvider.resolve(specs.getFirst()), guesser.pythonVersions().getFirst());
    return Optional.of(searchGuesses(guesser, Optional.of(settings.getFirst())));
  }

  /// Rebuilds the wheel with the compilers that the project pins, and returns the attempt closest
  /// to the published wheel.
  ///
  /// @param dependencyCutoff build dependencies released after this time are ignored
  private WheelRebuildAttempt searchWithPinnedCompilers(
      List<HermeticRebuildSettings> settingsToTry, SourcePackage source, Instant dependencyCutoff)
      throws InterruptedException {
    List<WheelRebuildAttempt> attempts = new ArrayList<>();
    for (HermeticRebuildSettings settings : settingsToTry) {
      startAttempt();
      PublishedWheelRebuilder.RebuiltWheel rebuiltWheel;
      try {
        rebuiltWheel =
            RecipeBuilder.buildHermetically(
                settings,
                interpreters.preferredRebuilder(),
                source,
                new ToolSelection.Resolved(List.of(), dependencyCutoff));
      } catch (AsamanException e) {
        if (attempts.isEmpty() || e.problem().isTransient()) {
          throw e;
        }
        continue; // The build cannot satisfy this candidate's platform tag.
      }
      RebuildRecipe recipe =
          createRecipe(
              settings.parseToolchain().pythonVersion(),
              dependencyCutoff,
              rebuiltWheel,
              PublisherBuildSettings.ofCanonicalBuild(settings.epoch()),
              Optional.empty(),
              Optional.of(settings));
      attempts.add(
          new WheelRebuildAttempt(recipe, context.comparer().compare(rebuiltWheel), List.of()));
      if (attempts.getLast().comparison().similarity() == RebuildSimilarityLevel.IDENTICAL) {
        break;
      }
    }
    return Collections.min(
        attempts,
        Comparator.comparing(
            WheelRebuildAttempt::comparison, RebuildComparisonResult.CLOSEST_FIRST));
  }

  /// Repeats `closestRebuild` with the publisher's Cython version, because each version generates
  /// different C code. Returns the original rebuild if no Cython version needs changing or the new
  /// build fails, as when the source's build requirements exclude that version.
  private WheelRebuildAttempt rebuildWithPublisherCython(WheelRebuildAttempt closestRebuild)
      throws InterruptedException {
    RebuildRecipe recipe = closestRebuild.recipe();
    Optional<List<String>> buildRequirements =
        PublisherCompilerGuesser.of(publishedWheel()).pinPublisherCython(recipe.tools());
    if (buildRequirements.isEmpty()) {
      return closestRebuild;
    }
    BuildSettingsGuess guess =
        new BuildSettingsGuess(
            recipe.pythonMinorVersion(),
            new ToolSelection.Resolved(buildRequirements.get(), recipe.asOf().orElseThrow()),
            recipe.imitation());
    try {
      resultBuilder.attemptCount++;
      PublishedWheelRebuilder.RebuiltWheel rebuiltWheel = build(guess, recipe.compilation());
      return new WheelRebuildAttempt(
          createRecipe(guess, rebuiltWheel, recipe.compilation()),
          context.comparer().compare(rebuiltWheel),
          closestRebuild.omittedRequirements());
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      return closestRebuild;
    }
  }

  /// Returns an earlier rebuild of the same sdist that matches the published wheel well enough to
  /// skip building again.
  private Optional<WheelRebuildAttempt> findReusableRebuild(List<String> pythonVersions) {
    return releaseCache.rebuilds.stream()
        .filter(cachedRebuild ->
            cachedRebuild.recipe().sdist().sha256().equals(context.source().sdist().digest().hash())
                && pythonVersions.contains(cachedRebuild.recipe().pythonMinorVersion()))
        .map(cachedRebuild ->
            new WheelRebuildAttempt(
                cachedRebuild.recipe().withWheel(describePublishedWheel()),
                context.comparer().compare(cachedRebuild.comparison().rebuiltWheel()),
                cachedRebuild.omittedRequirements()))
        .filter(rebuild ->
            switch (rebuild.comparison().matchLevel()) {
              case MATCH -> true;
              case COMPILED -> rebuild.recipe().root().isEmpty();
              default -> false;
            })
        .findFirst();
  }

  private PublishedWheelRebuilder.RebuiltWheel build(
      BuildSettingsGuess guess, Optional<RebuildCompilerSettings> compiler)
      throws InterruptedException {
    PublishedWheelRebuilder rebuilder = interpreters.rebuilder(guess.pythonVersion());
    return context.build(rebuilder, guess.publisherSettings(), guess.buildDependencies(), compiler);
  }

  private void startAttempt() {
    String phase = "recipe " + ++resultBuilder.attemptCount;
    listener.onEvent(new ProgressEvent.Phase(context.source().subject(), phase));
  }

  private PublishedWheelFile publishedWheel() {
    return context.comparer().publishedWheel();
  }

  private RebuildRecipe.PublishedFile describePublishedWheel() {
    PublishedWheelFile wheel = publishedWheel();
    return new RebuildRecipe.PublishedFile(
        wheel.name().fileName(),
        wheel.digest().hash(),
        context.publishedFiles().wheel().flatMap(file -> PackageIndexClient.publicUrl(file.url())));
  }

  /// Rebuilds the wheel with one guess of its build settings after another, and returns the rebuild
  /// closest to the published wheel.
  ///
  /// @param compilerSettings the compiler to use, or empty for the default compiler
  /// @throws AsamanException if no guess produces a wheel
  private WheelRebuildAttempt searchGuesses(
      WheelBuildSettingsGuesser guesser, Optional<RebuildCompilerSettings> compilerSettings)
      throws InterruptedException {
    WheelRebuildAttempt bestRebuild = null;
    int bestAttemptNumber = 0;
    Optional<AsamanException> failure = Optional.empty();
    Deque<BuildSettingsGuess> pendingGuesses =
        new ArrayDeque<>(List.of(guesser.createInitialGuess()));
    Optional<BuildSettingsGuess> metadataStyleGuess =
        guesser.guessFromMetadataStyle().filter(_ -> maxAttempts > 1);
    metadataStyleGuess.ifPresent(pendingGuesses::addFirst);
    Set<BuildSettingsGuess> triedGuesses = new HashSet<>();
    while (!pendingGuesses.isEmpty()
        && resultBuilder.attemptCount < maxAttempts
        && resultBuilder.attemptCount < bestAttemptNumber + MAX_ATTEMPTS_WITHOUT_PROGRESS) {
      BuildSettingsGuess guess = pendingGuesses.remove();
      if (!triedGuesses.add(guess)) {
        continue;
      }
      startAttempt();
      boolean isMetadataStyleGuess = metadataStyleGuess.equals(Optional.of(guess));
      try {
        RebuildComparisonResult comparison =
            context.comparer().compare(build(guess, compilerSettings));
        if (bestRebuild == null
            || RebuildComparisonResult.CLOSEST_FIRST.compare(comparison, bestRebuild.comparison())
                < 0) {
          // This rebuild is the closest so far, so derive new guesses from its remaining
          // differences.
          RebuildRecipe recipe = createRecipe(guess, comparison.rebuiltWheel(), compilerSettings);
          bestRebuild =
              new WheelRebuildAttempt(recipe, comparison, guesser.findOmittedRequirements(guess));
          bestAttemptNumber = resultBuilder.attemptCount;
          pendingGuesses.clear();
          if (!comparison.isRetryPointless(pathsNotFromSdist)) {
            pendingGuesses.addAll(guesser.guessAfterComparison(guess, comparison));
          }
          if (isMetadataStyleGuess && !guesser.hasRightBuildDependencies(comparison)) {
            pendingGuesses.addFirst(guesser.createInitialGuess());
          }
        }
      } catch (AsamanException e) {
        e.rethrowIfTransient(); // A transient error must not rule out a guess that may be correct.
        if (bestRebuild == null && failure.isEmpty() && !isMetadataStyleGuess) {
          failure = Optional.of(e);
          resultBuilder.suggestedOlderPython =
              interpreters
                  .suggestOlderPython(guesser.buildDate().instant())
                  .filter(_ -> guesser.wheelName().isForAnyPlatform());
          pendingGuesses.addAll(guesser.guessAfterFailure(guess, e.problem()));
        }
      }
    }
    return Optional.ofNullable(bestRebuild).orElseThrow(failure::get);
  }

  private RebuildRecipe createRecipe(
      BuildSettingsGuess guess,
      PublishedWheelRebuilder.RebuiltWheel rebuiltWheel,
      Optional<RebuildCompilerSettings> compilerSettings) {
    String pythonVersion = interpreters.rebuilder(guess.pythonVersion()).interpreter().version();
    return createRecipe(
        pythonVersion,
        guess.buildDependencies().cutoff(),
        rebuiltWheel,
        guess.publisherSettings(),
        compilerSettings,
        Optional.empty());
  }

  private RebuildRecipe createRecipe(
      String pythonVersion,
      Instant dependencyCutoff,
      PublishedWheelRebuilder.RebuiltWheel rebuiltWheel,
      PublisherBuildSettings publisherSettings,
      Optional<RebuildCompilerSettings> compilerSettings,
      Optional<HermeticRebuildSettings> hermeticSettings) {
    SourcePackage source = context.source();
    return new RebuildRecipe(
        source.name().toString(),
        source.version().toString(),
        describePublishedWheel(),
        new RebuildRecipe.PublishedFile(
            source.sdist().fileName(), source.sdist().digest().hash(), source.sdist().url()),
        pythonVersion,
        Optional.of(dependencyCutoff),
        rebuiltWheel.toolWheels().stream().map(RebuildRecipe.BuildDependencyWheel::of).toList(),
        interpreters
            .preferredRebuilder()
            .rootfs()
            .filter(_ -> hermeticSettings.isEmpty())
            .map(rootfs -> rootfs.digest().toString()),
        publisherSettings,
        compilerSettings.map(
            settings -> settings.withCrateVersions(rebuiltWheel.crates(), source.cargo())),
        hermeticSettings);
  }
}
