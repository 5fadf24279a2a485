package org.asaman.proof.check.rebuild;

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
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder.ToolSelection;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.engine.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.CanonicalWheel;
import org.asaman.proof.check.rebuild.RebuildRecipeGuesser.Guess;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.recipe.HermeticRebuildSettings;
import org.asaman.proof.recipe.PublisherBuildSettings;
import org.asaman.proof.recipe.RebuildCompilerSettings;
import org.asaman.proof.recipe.RebuildRecipe;

/// Tries recipes, each nearer to the wheel than the one before, until the bytes are equal or the
/// tries are spent.
///
/// @param unexplained the files that the comparison without a build could not explain
record RebuildRecipeFinder(
    WheelRebuildContext task,
    RebuildResultCollector state,
    PerReleaseRebuildCache siblings,
    Set<String> unexplained,
    RebuildInterpreterSelector pythons,
    int mostTries,
    boolean machineCode,
    ProgressListener listener) {
  /// After so many tries that came no nearer none will.
  private static final int MOST_IN_VAIN = 12;

  /// Builds as a given recipe says.
  RebuildRecipeWithResult exact(WheelToVerify.ByRecipe byRecipe) throws InterruptedException {
    RebuildRecipe recipe = byRecipe.recipe();
    state.tries = 1;
    listener.onEvent(new ProgressEvent.Phase(byRecipe.release().displayName(), "recipe"));
    if (recipe.hermetic().isPresent()) {
      return new RebuildRecipeWithResult(
          recipe, task.judge().judge(task.build(pythons.any(), byRecipe)), List.of());
    }
    PublishedWheelRebuilder builds =
        pythons
            .of(recipe.pythonMinor())
            .orElseThrow(() ->
                RebuildInterpreterSelector.missing(
                    "Python " + recipe.pythonMinor(),
                    "is what " + byRecipe.file() + " builds with, and is not here",
                    Hint.of("pass its path with --python")));
    Optional<String> root = builds.rootfs().map(folder -> folder.digest().toString());
    if (!recipe.root().equals(root)) {
      String wanted =
          recipe
              .root()
              .map(digest -> "the root file system " + digest)
              .orElse("no root file system");
      Hint hint =
          recipe.root().isPresent() ? Hint.of("name it with --root") : Hint.of("leave --root out");
      throw AsamanException.badFile(byRecipe.file(), "builds in " + wanted, hint);
    }
    return new RebuildRecipeWithResult(
        recipe, task.judge().judge(task.build(builds, byRecipe)), List.of());
  }

  RebuildRecipeWithResult search() throws InterruptedException {
    InspectedPublishedWheel wheel = task.judge().hosted();
    DistributionFile sdist = task.files().sdist();

    Optional<Long> canonicalTime =
        CanonicalWheel.findCanonicalTimestamp(
            wheel.file(), wheel.file().resolveSibling("canonical"));
    NativeDependencyScanner hints =
        new NativeDependencyScanner(task.source(), task.judge().store());
    // Of build tools, only the date and the constraints are taken. So the lock of a source can
    // add no tool.
    Optional<BuildLock> lock =
        hints.readProjectLock().map(all -> HermeticBuildDetector.target(all, wheel.name()));
    EstimatedWheelBuildDate date = buildDate(wheel, sdist, lock, canonicalTime);
    state.buildDate = Optional.of(date);
    // The pins count whatever form the wheel has, as its uploader chooses that.
    List<HermeticRebuildSettings> hermetic =
        lock.map(found ->
                HermeticBuildDetector.candidates(
                    found, wheel.name(), wheel.facts().hasMachineCode(), canonicalTime))
            .orElse(List.of());
    if (!hermetic.isEmpty()) {
      InstallerBuildSettings limits =
          lock.orElseThrow()
              .projectEntry()
              .installer()
              .filterByKind(InstallerBuildSettings.Kind.BUILD_CONSTRAINT_DEPENDENCIES);
      return nearest(hermetic, task.source().with(limits), date.moment());
    }

    List<String> likeliest = likeliestPythons(wheel, sdist, date);
    RebuildRecipeGuesser guesses =
        new RebuildRecipeGuesser(
            wheel.name(),
            wheel.facts(),
            new PublisherUmaskGuesser(wheel.facts(), task.listing()),
            task.source(),
            date,
            task.files().alsoNative(),
            likeliest,
            hints.findExtensionFlags(),
            new Lazy<>(() ->
                machineCode
                    ? PublisherCompilerGuesser.of(wheel).mypyc(wheel.facts().files().keySet())
                    : List.of()),
            pythons.any().rootfs().flatMap(root -> root.findProgram("auditwheel")).isPresent(),
            canonicalTime,
            state.hostedWheels::setuptools);
    Optional<RebuildRecipeWithResult> shared = shared(likeliest);
    if (shared.isPresent()) {
      return shared.get();
    }
    RebuildRecipeWithResult found = nearestWithCompilerFallback(wheel, guesses, likeliest);
    if (machineCode) {
      found = withPublishersCython(found);
    }
    siblings.built.add(found);
    return found;
  }

  private EstimatedWheelBuildDate buildDate(
      InspectedPublishedWheel wheel,
      DistributionFile sdist,
      Optional<BuildLock> lock,
      Optional<Long> canonicalTime) {
    return EstimatedWheelBuildDate.of(
        pythons
            .any()
            .requestedCutoff()
            .or(() ->
                lock.filter(
                        found -> canonicalTime.isPresent() || found.hermeticToolchain().isPresent())
                    .flatMap(found -> found.projectEntry().cutoff())
                    .map(ExcludeNewerCutoff::instant))
            .or(() ->
                canonicalTime.flatMap(
                    time -> EstimatedWheelBuildDate.ofRelease(time, task.listing())))
            .or(() -> state.uploaded)
            .or(state::lockedTime),
        wheel.facts(),
        sdist,
        task.listing());
  }

  /// Returns the Python versions to try, and fails if none fits.
  private List<String> likeliestPythons(
      InspectedPublishedWheel wheel, DistributionFile sdist, EstimatedWheelBuildDate date) {
    Optional<String> requiresPython = sdist.requiresPython();
    pythons.requireFor(wheel.name());
    List<String> likeliest = pythons.likeliest(date.moment(), requiresPython, wheel.name());
    if (likeliest.isEmpty()) {
      throw new AsamanException(
          new Problem.UnresolvedBuildRequirements(
              task.source().subject(),
              List.of("it needs Python " + requiresPython.orElse("")),
              Hint.of("pass its path with --python")));
    }
    return likeliest;
  }

  /// Tries the guesses. If the build fails and machine code is to be proven, starts again with the
  /// publisher's compiler.
  private RebuildRecipeWithResult nearestWithCompilerFallback(
      InspectedPublishedWheel wheel, RebuildRecipeGuesser guesses, List<String> likeliest)
      throws InterruptedException {
    try {
      return nearest(guesses, Optional.empty());
    } catch (AsamanException e) {
      // This machine may have no compiler, or one that is too old.
      if (!machineCode
          || !(e.problem() instanceof Problem.BuildFailed)
          || !LinuxTargetPlatform.BUILD_HOST.isCurrent()) {
        throw e;
      }
      PublisherCompilerGuesser publisher = PublisherCompilerGuesser.of(wheel);
      state.unstableRust = publisher.lacksRust();
      CondaToolchainProvider channel = pythons.any().toolchainProvider();
      ToolchainSpec spec =
          publisher.toolchains(channel::listVersions).stream().findFirst().orElseThrow(() -> e);
      state.tries = 0;
      return nearest(
          guesses,
          Optional.of(publisher.with(channel.resolve(spec), likeliest.getFirst()).getFirst()));
    }
  }

  /// Tries the builds that the source's own pins allow, until one gives the wheel.
  private RebuildRecipeWithResult nearest(
      List<HermeticRebuildSettings> candidates, SourcePackage source, Instant asOf)
      throws InterruptedException {
    List<RebuildRecipeWithResult> tried = new ArrayList<>();
    for (HermeticRebuildSettings build : candidates) {
      listener.onEvent(new ProgressEvent.Phase(task.source().subject(), "recipe " + ++state.tries));
      PublishedWheelRebuilder.RebuiltWheel made;
      try {
        made = build.build(pythons.any(), source, new ToolSelection.Resolved(List.of(), asOf));
      } catch (AsamanException e) {
        if (tried.isEmpty() || e.problem().isTransient()) {
          throw e;
        }
        continue; // the wheel names a tag that its build cannot have
      }
      RebuildRecipe recipe =
          recipe(
              build.pinned().pythonVersion(),
              asOf,
              made,
              PublisherBuildSettings.canonical(build.epoch()),
              Optional.empty(),
              Optional.of(build));
      tried.add(new RebuildRecipeWithResult(recipe, task.judge().judge(made), List.of()));
      if (tried.getLast().judged().grade() == RebuildSimilarityLevel.IDENTICAL) {
        break;
      }
    }
    return Collections.min(
        tried,
        Comparator.comparing(
            RebuildRecipeWithResult::judged, RebuildComparisonResult.NEAREST_FIRST));
  }

  /// Each release of Cython writes other C. The source must allow the one that the module names.
  private RebuildRecipeWithResult withPublishersCython(RebuildRecipeWithResult found)
      throws InterruptedException {
    RebuildRecipe recipe = found.recipe();
    Optional<List<String>> pins =
        PublisherCompilerGuesser.of(task.judge().hosted()).withItsCython(recipe.tools());
    if (pins.isEmpty()) {
      return found;
    }
    Guess guess =
        new Guess(
            recipe.pythonMinor(),
            new ToolSelection.Resolved(pins.get(), recipe.asOf().orElseThrow()),
            recipe.imitation());
    try {
      state.tries++;
      PublishedWheelRebuilder.RebuiltWheel made =
          task.build(pythons.of(guess.python()).orElseThrow(), guess, recipe.compilation());
      return new RebuildRecipeWithResult(
          recipe(guess, made, recipe.compilation()), task.judge().judge(made), found.leftOut());
    } catch (AsamanException e) {
      if (e.problem().isTransient()) {
        throw e;
      }
      return found;
    }
  }

  /// An earlier build of the same source that no further try would improve on.
  private Optional<RebuildRecipeWithResult> shared(List<String> pythons) {
    return siblings.built.stream()
        .filter(earlier ->
            earlier.recipe().sdist().sha256().equals(task.source().sdist().digest().hash())
                && pythons.contains(earlier.recipe().pythonMinor()))
        .map(earlier ->
            new RebuildRecipeWithResult(
                earlier.recipe().withWheel(listed()),
                task.judge().judge(earlier.judged().made()),
                earlier.leftOut()))
        .filter(one ->
            switch (one.judged().result()) {
              case MATCH -> true;
              case COMPILED -> one.recipe().root().isEmpty();
              default -> false;
            })
        .findFirst();
  }

  private RebuildRecipe.ListedFile listed() {
    InspectedPublishedWheel wheel = task.judge().hosted();
    return new RebuildRecipe.ListedFile(
        wheel.name().fileName(),
        wheel.digest().hash(),
        task.files().wheel().flatMap(file -> PackageIndexClient.publicUrl(file.url())));
  }

  /// Tries guesses, from the likeliest on, always further from the one that came nearest.
  ///
  /// @throws AsamanException with what was wrong with the first guess, if none gave a wheel
  private RebuildRecipeWithResult nearest(
      RebuildRecipeGuesser guesses, Optional<RebuildCompilerSettings> compilation)
      throws InterruptedException {
    SourcePackage source = task.source();
    Optional<RebuildRecipeWithResult> best = Optional.empty();
    int bestTry = 0;
    Optional<AsamanException> failure = Optional.empty();
    Deque<Guess> open = new ArrayDeque<>(List.of(guesses.first()));
    Optional<Guess> styled = guesses.styled().filter(_ -> mostTries > 1);
    styled.ifPresent(open::addFirst);
    Set<Guess> tried = new HashSet<>();
    while (!open.isEmpty() && state.tries < mostTries && state.tries < bestTry + MOST_IN_VAIN) {
      Guess guess = open.remove();
      if (!tried.add(guess)) {
        continue;
      }
      state.tries++;
      boolean byStyle = styled.equals(Optional.of(guess));
      listener.onEvent(new ProgressEvent.Phase(source.subject(), "recipe " + state.tries));
      PublishedWheelRebuilder builds = pythons.of(guess.python()).orElseThrow();
      try {
        RebuildComparisonResult judged = task.judge().judge(task.build(builds, guess, compilation));
        if (best.isEmpty()
            || RebuildComparisonResult.NEAREST_FIRST.compare(judged, best.get().judged()) < 0) {
          RebuildRecipe recipe = recipe(guess, judged.made(), compilation);
          best = Optional.of(new RebuildRecipeWithResult(recipe, judged, guesses.leftOut(guess)));
          bestTry = state.tries;
          open.clear();
          if (!judged.confirms(unexplained)) {
            open.addAll(guesses.after(guess, judged));
          }
          if (byStyle && !guesses.hasRightTools(judged)) {
            open.addFirst(guesses.first());
          }
        }
      } catch (AsamanException e) {
        if (e.problem().isTransient()) {
          throw e; // this may be the right recipe
        }
        if (best.isEmpty() && failure.isEmpty() && !byStyle) {
          failure = Optional.of(e);
          state.olderPython =
              pythons
                  .missingAt(guesses.date().moment())
                  .filter(_ -> guesses.name().isForAnyPlatform());
          open.addAll(guesses.after(guess, e.problem()));
        }
      }
    }
    return best.orElseThrow(failure::get);
  }

  private RebuildRecipe recipe(
      Guess guess,
      PublishedWheelRebuilder.RebuiltWheel made,
      Optional<RebuildCompilerSettings> compilation) {
    String python = pythons.of(guess.python()).orElseThrow().interpreter().version();
    return recipe(
        python, guess.tools().cutoff(), made, guess.imitation(), compilation, Optional.empty());
  }

  private RebuildRecipe recipe(
      String python,
      Instant asOf,
      PublishedWheelRebuilder.RebuiltWheel made,
      PublisherBuildSettings imitation,
      Optional<RebuildCompilerSettings> compilation,
      Optional<HermeticRebuildSettings> hermetic) {
    SourcePackage source = task.source();
    return new RebuildRecipe(
        source.name().toString(),
        source.version().toString(),
        listed(),
        new RebuildRecipe.ListedFile(
            source.sdist().fileName(), source.sdist().digest().hash(), source.sdist().url()),
        python,
        Optional.of(asOf),
        made.toolWheels().stream().map(RebuildRecipe.Tool::of).toList(),
        pythons
            .any()
            .rootfs()
            .filter(_ -> hermetic.isEmpty())
            .map(root -> root.digest().toString()),
        imitation,
        compilation.map(one -> one.withCratesOf(made, source.cargo())),
        hermetic);
  }
}
