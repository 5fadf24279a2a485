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
import org.asaman.proof.check.rebuild.Guesses.Guess;
import org.asaman.proof.input.Original;
import org.asaman.proof.recipe.Compilation;
import org.asaman.proof.recipe.HermeticBuild;
import org.asaman.proof.recipe.Imitation;
import org.asaman.proof.recipe.Recipe;

/// Tries recipes, each nearer to the wheel than the one before, until the bytes are equal or the
/// tries are spent.
///
/// @param unexplained the files that the comparison without a build could not explain
record RecipeSearch(
    RebuildTask task,
    RebuildState state,
    Siblings siblings,
    Set<String> unexplained,
    Pythons pythons,
    int mostTries,
    boolean machineCode,
    ProgressListener listener) {
  /// After so many tries that came no nearer none will.
  private static final int MOST_IN_VAIN = 12;

  /// Builds as a given recipe says.
  Rebuild exact(Original.ByRecipe byRecipe) throws InterruptedException {
    Recipe recipe = byRecipe.recipe();
    state.tries = 1;
    listener.onEvent(new ProgressEvent.Phase(byRecipe.release().displayName(), "recipe"));
    if (recipe.hermetic().isPresent()) {
      return new Rebuild(
          recipe, task.judge().judge(task.build(pythons.any(), byRecipe)), List.of());
    }
    PublishedWheelRebuilder builds =
        pythons
            .of(recipe.pythonMinor())
            .orElseThrow(() ->
                Pythons.missing(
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
    return new Rebuild(recipe, task.judge().judge(task.build(builds, byRecipe)), List.of());
  }

  Rebuild search() throws InterruptedException {
    HostedWheel wheel = task.judge().hosted();
    DistributionFile sdist = task.files().sdist();

    Optional<Long> canonicalTime =
        CanonicalWheel.findCanonicalTimestamp(
            wheel.file(), wheel.file().resolveSibling("canonical"));
    NativeDependencyScanner hints =
        new NativeDependencyScanner(task.source(), task.judge().store());
    // Of build tools, only the date and the constraints are taken. So the lock of a source can
    // add no tool.
    Optional<BuildLock> lock =
        hints.readProjectLock().map(all -> HermeticRelease.target(all, wheel.name()));
    BuildDate date = buildDate(wheel, sdist, lock, canonicalTime);
    state.buildDate = Optional.of(date);
    // The pins count whatever form the wheel has, as its uploader chooses that.
    List<HermeticBuild> hermetic =
        lock.map(found ->
                HermeticRelease.candidates(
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
    Guesses guesses =
        new Guesses(
            wheel.name(),
            wheel.facts(),
            new Permissions(wheel.facts(), task.listing()),
            task.source(),
            date,
            task.files().alsoNative(),
            likeliest,
            hints.findExtensionFlags(),
            new Lazy<>(() ->
                machineCode
                    ? PublisherCompiler.of(wheel).mypyc(wheel.facts().files().keySet())
                    : List.of()),
            pythons.any().rootfs().flatMap(root -> root.findProgram("auditwheel")).isPresent(),
            canonicalTime,
            state.hostedWheels::setuptools);
    Optional<Rebuild> shared = shared(likeliest);
    if (shared.isPresent()) {
      return shared.get();
    }
    Rebuild found = nearestWithCompilerFallback(wheel, guesses, likeliest);
    if (machineCode) {
      found = withPublishersCython(found);
    }
    siblings.built.add(found);
    return found;
  }

  private BuildDate buildDate(
      HostedWheel wheel,
      DistributionFile sdist,
      Optional<BuildLock> lock,
      Optional<Long> canonicalTime) {
    return BuildDate.of(
        pythons
            .any()
            .requestedCutoff()
            .or(() ->
                lock.filter(
                        found -> canonicalTime.isPresent() || found.hermeticToolchain().isPresent())
                    .flatMap(found -> found.projectEntry().cutoff())
                    .map(ExcludeNewerCutoff::instant))
            .or(() -> canonicalTime.flatMap(time -> BuildDate.ofRelease(time, task.listing())))
            .or(() -> state.uploaded)
            .or(state::lockedTime),
        wheel.facts(),
        sdist,
        task.listing());
  }

  /// Returns the Python versions to try, and fails if none fits.
  private List<String> likeliestPythons(HostedWheel wheel, DistributionFile sdist, BuildDate date) {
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
  private Rebuild nearestWithCompilerFallback(
      HostedWheel wheel, Guesses guesses, List<String> likeliest) throws InterruptedException {
    try {
      return nearest(guesses, Optional.empty());
    } catch (AsamanException e) {
      // This machine may have no compiler, or one that is too old.
      if (!machineCode
          || !(e.problem() instanceof Problem.BuildFailed)
          || !LinuxTargetPlatform.BUILD_HOST.isCurrent()) {
        throw e;
      }
      PublisherCompiler publisher = PublisherCompiler.of(wheel);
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
  private Rebuild nearest(List<HermeticBuild> candidates, SourcePackage source, Instant asOf)
      throws InterruptedException {
    List<Rebuild> tried = new ArrayList<>();
    for (HermeticBuild build : candidates) {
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
      Recipe recipe =
          recipe(
              build.pinned().pythonVersion(),
              asOf,
              made,
              Imitation.canonical(build.epoch()),
              Optional.empty(),
              Optional.of(build));
      tried.add(new Rebuild(recipe, task.judge().judge(made), List.of()));
      if (tried.getLast().judged().grade() == Grade.IDENTICAL) {
        break;
      }
    }
    return Collections.min(tried, Comparator.comparing(Rebuild::judged, Judged.NEAREST_FIRST));
  }

  /// Each release of Cython writes other C. The source must allow the one that the module names.
  private Rebuild withPublishersCython(Rebuild found) throws InterruptedException {
    Recipe recipe = found.recipe();
    Optional<List<String>> pins =
        PublisherCompiler.of(task.judge().hosted()).withItsCython(recipe.tools());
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
      return new Rebuild(
          recipe(guess, made, recipe.compilation()), task.judge().judge(made), found.leftOut());
    } catch (AsamanException e) {
      if (e.problem().isTransient()) {
        throw e;
      }
      return found;
    }
  }

  /// An earlier build of the same source that no further try would improve on.
  private Optional<Rebuild> shared(List<String> pythons) {
    return siblings.built.stream()
        .filter(earlier ->
            earlier.recipe().sdist().sha256().equals(task.source().sdist().digest().hash())
                && pythons.contains(earlier.recipe().pythonMinor()))
        .map(earlier ->
            new Rebuild(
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

  private Recipe.ListedFile listed() {
    HostedWheel wheel = task.judge().hosted();
    return new Recipe.ListedFile(
        wheel.name().fileName(),
        wheel.digest().hash(),
        task.files().wheel().flatMap(file -> PackageIndexClient.publicUrl(file.url())));
  }

  /// Tries guesses, from the likeliest on, always further from the one that came nearest.
  ///
  /// @throws AsamanException with what was wrong with the first guess, if none gave a wheel
  private Rebuild nearest(Guesses guesses, Optional<Compilation> compilation)
      throws InterruptedException {
    SourcePackage source = task.source();
    Optional<Rebuild> best = Optional.empty();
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
        Judged judged = task.judge().judge(task.build(builds, guess, compilation));
        if (best.isEmpty() || Judged.NEAREST_FIRST.compare(judged, best.get().judged()) < 0) {
          Recipe recipe = recipe(guess, judged.made(), compilation);
          best = Optional.of(new Rebuild(recipe, judged, guesses.leftOut(guess)));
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

  private Recipe recipe(
      Guess guess, PublishedWheelRebuilder.RebuiltWheel made, Optional<Compilation> compilation) {
    String python = pythons.of(guess.python()).orElseThrow().interpreter().version();
    return recipe(
        python, guess.tools().cutoff(), made, guess.imitation(), compilation, Optional.empty());
  }

  private Recipe recipe(
      String python,
      Instant asOf,
      PublishedWheelRebuilder.RebuiltWheel made,
      Imitation imitation,
      Optional<Compilation> compilation,
      Optional<HermeticBuild> hermetic) {
    SourcePackage source = task.source();
    return new Recipe(
        source.name().toString(),
        source.version().toString(),
        listed(),
        new Recipe.ListedFile(
            source.sdist().fileName(), source.sdist().digest().hash(), source.sdist().url()),
        python,
        Optional.of(asOf),
        made.toolWheels().stream().map(Recipe.Tool::of).toList(),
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
