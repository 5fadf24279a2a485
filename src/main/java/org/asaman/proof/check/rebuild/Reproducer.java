package org.asaman.proof.check.rebuild;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.hermetic.SourceNeeds;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.rebuild.RecipeBuilds;
import org.asaman.engine.rebuild.RecipeBuilds.Tools;
import org.asaman.engine.source.SdistListing;
import org.asaman.engine.store.Store;
import org.asaman.engine.toolchain.CondaForge;
import org.asaman.engine.toolchain.ToolchainSpec;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.CanonicalWheel;
import org.asaman.formats.wheel.Tag;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.rebuild.Guesses.Guess;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.input.Original;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Failure;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.RebuildOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.project.Project;
import org.asaman.proof.recipe.Compilation;
import org.asaman.proof.recipe.HermeticBuild;
import org.asaman.proof.recipe.Imitation;
import org.asaman.proof.recipe.RebuildAttempt;
import org.asaman.proof.recipe.Rebuilt;
import org.asaman.proof.recipe.Recipe;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.MappedTree;
import org.asaman.proof.tree.SdistTree;

/// Makes hosted wheels again: tries recipes, each nearer to the wheel than the one before, until
/// the bytes are equal or the tries are spent.
///
/// @param mostTries how many recipes are tried for one wheel; with none it is only looked for
/// @param machineCode whether to prove machine code with the publisher's compiler
public record Reproducer(
    Store store,
    HostedWheels hostedWheels,
    Pythons pythons,
    int mostTries,
    boolean machineCode,
    Listener listener) {

  /// After so many tries that came no nearer none will.
  private static final int MOST_IN_VAIN = 12;

  /// Says of a wheel only what the index knows.
  public Reproducer withoutBuilds() {
    return new Reproducer(store, hostedWheels, pythons, 0, false, listener);
  }

  /// The builds of one release so far, which its other wheels may match too.
  public static final class Siblings {
    private final List<Nearest> built = new ArrayList<>();
    private final Map<Digest, SdistListing> listings = new HashMap<>();
  }

  /// Rebuilds one wheel and compares it.
  ///
  /// @param unexplained the files that the comparison without a build could not explain
  public VerificationResult reproduce(Original original, Siblings siblings, Set<String> unexplained)
      throws InterruptedException {
    return reproduce(new OneWheel(original, siblings, unexplained), Optional.empty());
  }

  /// The same with a commit in the place of the sdist. No recipe can name that.
  public VerificationResult reproduce(Original original, SourcePackage commit)
      throws InterruptedException {
    VerificationResult result =
        reproduce(new OneWheel(original, new Siblings(), Set.of()), Optional.of(commit));
    return result.with(result.attempt().withoutRecipe());
  }

  private static VerificationResult reproduce(OneWheel wheel, Optional<SourcePackage> commit)
      throws InterruptedException {
    try {
      return wheel.reproduce(commit);
    } catch (AsamanException e) {
      return wheel.failed(e.problem());
    } catch (OutOfMemoryError _) {
      return wheel.failed(Problem.tooLarge(wheel.original.release().subject()));
    }
  }

  /// What is known of a wheel before it is built.
  private record Task(
      HostedWheels.Files files,
      SourcePackage source,
      SdistListing listing,
      CrateChoice crates,
      Judge judge) {

    RecipeBuilds.Made build(RecipeBuilds builds, Guess guess, Optional<Compilation> compilation)
        throws InterruptedException {
      return guess
          .imitation()
          .build(builds, source, listing, guess.tools(), crates.upload(), compilation);
    }

    RecipeBuilds.Made build(RecipeBuilds builds, Original.ByRecipe stated)
        throws InterruptedException {
      new RecipeLimits(source, listing, judge.hosted()).require(stated, builds);
      return stated
          .recipe()
          .build(builds, source, listing, stated.recipe().exactTools(stated.file()));
    }
  }

  private record Nearest(Recipe recipe, Judged judged, List<String> leftOut) {}

  /// The work on one wheel, and how far it came.
  private final class OneWheel {
    private final Original original;
    private final Siblings siblings;
    private final Set<String> unexplained;
    private final long began = System.nanoTime();
    private Optional<HostedWheel> asked = Optional.empty();
    private Optional<Instant> uploaded = Optional.empty();
    private Optional<BuildDate> buildDate = Optional.empty();
    private boolean published = true;
    private boolean unusedPins;
    private int tries;
    private Optional<String> unstableRust = Optional.empty();
    private Optional<String> image = Optional.empty();

    /// The Python to install, if the tools of the wheel's time failed and only newer ones are here.
    private Optional<String> olderPython = Optional.empty();

    OneWheel(Original original, Siblings siblings, Set<String> unexplained) {
      this.unexplained = unexplained;
      this.siblings = siblings;
      this.original = original;
    }

    VerificationResult reproduce(Optional<SourcePackage> commit) throws InterruptedException {
      HostedWheels.Files files = hostedWheels.find(original);

      uploaded = files.wheel().flatMap(DistributionFile::uploadTime);
      if (mostTries == 0) {
        return notCompared(Cause.NOT_REBUILT, false, List.of());
      }
      ProjectName project = original.release().name();
      SourcePackage source =
          commit.orElseGet(() ->
              pythons
                  .any()
                  .source(
                      new SdistRequest.ForBuild(
                          new Release(
                              project,
                              files.sdist().version(project).orElse(original.release().version())),
                          List.of(),
                          Config.NONE,
                          Optional.of(files.sdist()))));
      SdistListing listing =
          siblings.listings.computeIfAbsent(
              source.sdist().digest(),
              digest -> SdistListing.read(source.sdist().fileName(), digest, store));
      SdistContent sdist = SdistContent.of(listing);
      List<SdistTree> opened = new ArrayList<>();
      Path folder = store.temporaryFolder("hosted");
      try {
        Optional<HostedWheel> hosted =
            files
                .wheel()
                .map(wheel ->
                    HostedWheel.of(
                        hostedWheels.fetch(original.release().name(), wheel),
                        WheelName.parse(wheel.filename()),
                        folder.resolve("hosted"),
                        store));
        asked =
            original instanceof Original.OnDisk(Path path, WheelName name, _)
                ? Optional.of(
                    HostedWheel.of(store.putFile(path), name, folder.resolve("given"), store))
                : hosted;
        HostedWheel model = hosted.or(() -> asked).orElseThrow();
        Task task =
            new Task(
                files,
                source,
                listing,
                new CrateChoice(
                    source.cargo(),
                    pythons.any().askedDate().or(() -> uploaded).or(this::lockedTime)),
                new Judge(
                    store,
                    model,
                    sdist,
                    new Lazy<>(() -> {
                      opened.add(
                          SdistTree.read(
                              source.sdist().fileName(),
                              store.path(source.sdist().digest()),
                              store));
                      return Project.read(
                          commit.isPresent()
                              ? MappedTree.below(
                                  opened.getLast(), FilePaths.asFolder(source.config().directory()))
                              : opened.getLast(),
                          original.release());
                    })));
        Nearest result =
            original instanceof Original.ByRecipe byRecipe ? exact(byRecipe, task) : search(task);
        VerificationResult found = compared(task, hosted, asked.orElseThrow(), result);
        boolean unproven =
            published && found.result() == Result.DIFFERS && !result.judged().differsWithAnyTools();
        return olderPython.isPresent() && unproven
            ? notCompared(
                Cause.OLD_PYTHON,
                false,
                List.of(
                    "needs build tools that fail on a Python as new as yours; "
                        + howToGet(olderPython.get())))
            : found;
      } finally {
        opened.forEach(SdistTree::close);
        store.discard(folder);
      }
    }

    private Optional<Instant> lockedTime() {
      return original instanceof Original.Published listed ? listed.lockedTime() : Optional.empty();
    }

    private Nearest exact(Original.ByRecipe byRecipe, Task task) throws InterruptedException {
      Recipe recipe = byRecipe.recipe();
      tries = 1;
      listener.on(new Event.Phase(original.release().subject(), "recipe"));
      if (recipe.hermetic().isPresent()) {
        return new Nearest(
            recipe, task.judge().judge(task.build(pythons.any(), byRecipe)), List.of());
      }
      RecipeBuilds builds =
          pythons
              .of(recipe.pythonMinor())
              .orElseThrow(() ->
                  new AsamanException(
                      new Problem.BadInterpreter(
                          "Python " + recipe.pythonMinor(),
                          "is what " + byRecipe.file() + " builds with, and is not here",
                          "pass its path with --python")));
      Optional<String> root = builds.root().map(folder -> folder.digest().toString());
      if (!recipe.root().equals(root)) {
        String wanted =
            recipe
                .root()
                .map(digest -> "the root file system " + digest)
                .orElse("no root file system");
        String hint = recipe.root().isPresent() ? "name it with --root" : "leave --root out";
        throw AsamanException.badFile(byRecipe.file(), "builds in " + wanted, hint);
      }
      return new Nearest(recipe, task.judge().judge(task.build(builds, byRecipe)), List.of());
    }

    private Nearest search(Task task) throws InterruptedException {
      HostedWheel wheel = task.judge().hosted();
      DistributionFile sdist = task.files().sdist();

      Optional<Long> canonicalTime =
          CanonicalWheel.timeOf(wheel.file(), wheel.file().resolveSibling("canonical"));
      SourceNeeds hints = new SourceNeeds(task.source(), store);
      // Of build tools, only the date and the constraints are taken. So the lock of a source can
      // add no tool.
      Optional<BuildLock> lock = hints.lock().map(all -> HermeticRelease.target(all, wheel.name()));
      BuildDate date =
          BuildDate.of(
              pythons
                  .any()
                  .askedDate()
                  .or(() ->
                      lock.filter(
                              found -> canonicalTime.isPresent() || found.hermetic().isPresent())
                          .flatMap(found -> found.project().asOf())
                          .map(AsOf::instant))
                  .or(() ->
                      canonicalTime.flatMap(time -> BuildDate.ofRelease(time, task.listing())))
                  .or(() -> uploaded)
                  .or(this::lockedTime),
              wheel.facts(),
              sdist,
              task.listing());
      buildDate = Optional.of(date);
      // The pins count whatever form the wheel has, as its uploader chooses that.
      List<HermeticBuild> hermetic =
          lock.map(found ->
                  HermeticRelease.candidates(
                      found, wheel.name(), wheel.facts().hasMachineCode(), canonicalTime))
              .orElse(List.of());
      if (!hermetic.isEmpty()) {
        InstallerSettings limits =
            lock.orElseThrow()
                .project()
                .installer()
                .only(InstallerSettings.Kind.BUILD_CONSTRAINT_DEPENDENCIES);
        return nearest(hermetic, task, task.source().with(limits), date.moment());
      }
      unusedPins = lock.flatMap(BuildLock::hermetic).isPresent();
      Optional<String> requiresPython = sdist.requiresPython();
      pythons.requireFor(wheel.name());
      List<String> likeliest = pythons.likeliest(date.moment(), requiresPython, wheel.name());
      if (likeliest.isEmpty()) {
        throw new AsamanException(
            new Problem.Unresolved(
                task.source().subject(),
                List.of("it needs Python " + requiresPython.orElse("")),
                "pass its path with --python"));
      }
      Guesses guesses =
          new Guesses(
              wheel.name(),
              wheel.facts(),
              new Permissions(wheel.facts(), task.listing()),
              task.source(),
              date,
              task.files().alsoNative(),
              likeliest,
              hints.switches(),
              new Lazy<>(() ->
                  machineCode
                      ? PublisherCompiler.of(wheel).mypyc(wheel.facts().files().keySet())
                      : List.of()),
              pythons.any().root().flatMap(root -> root.program("auditwheel")).isPresent(),
              canonicalTime,
              hostedWheels::setuptools);
      Optional<Nearest> shared = shared(task, likeliest);
      if (shared.isPresent()) {
        return shared.get();
      }
      Nearest found;
      try {
        found = nearest(guesses, task, Optional.empty());
      } catch (AsamanException e) {
        // This machine may have no compiler, or one that is too old.
        if (!machineCode
            || !(e.problem() instanceof Problem.BuildFailed)
            || !Platform.PINNED.isThisMachine()) {
          throw e;
        }
        PublisherCompiler publisher = PublisherCompiler.of(wheel);
        unstableRust = publisher.lacksRust();
        CondaForge channel = pythons.any().condaForge();
        ToolchainSpec spec =
            publisher.toolchains(channel::versions).stream().findFirst().orElseThrow(() -> e);
        tries = 0;
        found =
            nearest(
                guesses,
                task,
                Optional.of(
                    publisher.with(channel.resolve(spec), likeliest.getFirst()).getFirst()));
      }
      if (machineCode) {
        found = withPublishersCython(task, found);
      }
      siblings.built.add(found);
      return found;
    }

    /// Tries the builds that the source's own pins allow, until one gives the wheel.
    private Nearest nearest(
        List<HermeticBuild> candidates, Task task, SourcePackage source, Instant asOf)
        throws InterruptedException {
      List<Nearest> tried = new ArrayList<>();
      for (HermeticBuild build : candidates) {
        listener.on(new Event.Phase(task.source().subject(), "recipe " + ++tries));
        RecipeBuilds.Made made;
        try {
          made = build.build(pythons.any(), source, new Tools.Resolved(List.of(), asOf));
        } catch (AsamanException e) {
          if (tried.isEmpty() || e.problem().mayPass()) {
            throw e;
          }
          continue; // the wheel names a tag that its build cannot have
        }
        Recipe recipe =
            recipe(
                task,
                build.pinned().python(),
                asOf,
                made,
                Imitation.canonical(build.epoch()),
                Optional.empty(),
                Optional.of(build));
        tried.add(new Nearest(recipe, task.judge().judge(made), List.of()));
        if (tried.getLast().judged().grade() == Grade.IDENTICAL) {
          break;
        }
      }
      return Collections.min(tried, Comparator.comparing(Nearest::judged, Judged.NEAREST_FIRST));
    }

    /// Each release of Cython writes other C. The source must allow the one that the module names.
    private Nearest withPublishersCython(Task task, Nearest found) throws InterruptedException {
      Recipe recipe = found.recipe();
      Optional<List<String>> pins =
          PublisherCompiler.of(task.judge().hosted()).withItsCython(recipe.tools());
      if (pins.isEmpty()) {
        return found;
      }
      Guess guess =
          new Guess(
              recipe.pythonMinor(),
              new Tools.Resolved(pins.get(), recipe.asOf().orElseThrow()),
              recipe.imitation());
      try {
        tries++;
        RecipeBuilds.Made made =
            task.build(pythons.of(guess.python()).orElseThrow(), guess, recipe.compilation());
        return new Nearest(
            recipe(task, guess, made, recipe.compilation()),
            task.judge().judge(made),
            found.leftOut());
      } catch (AsamanException e) {
        if (e.problem().mayPass()) {
          throw e;
        }
        return found;
      }
    }

    /// An earlier build of the same source that no further try would improve on.
    private Optional<Nearest> shared(Task task, List<String> pythons) {
      return siblings.built.stream()
          .filter(earlier ->
              earlier.recipe().sdist().sha256().equals(task.source().sdist().digest().hash())
                  && pythons.contains(earlier.recipe().pythonMinor()))
          .map(earlier ->
              new Nearest(
                  earlier.recipe().withWheel(listed(task)),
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

    private static Recipe.ListedFile listed(Task task) {
      HostedWheel wheel = task.judge().hosted();
      return new Recipe.ListedFile(
          wheel.name().fileName(),
          wheel.digest().hash(),
          task.files().wheel().flatMap(file -> PackageIndex.publicUrl(file.url())));
    }

    /// Tries guesses, from the likeliest on, always further from the one that came nearest.
    ///
    /// @throws AsamanException with what was wrong with the first guess, if none gave a wheel
    private Nearest nearest(Guesses guesses, Task task, Optional<Compilation> compilation)
        throws InterruptedException {
      SourcePackage source = task.source();
      Optional<Nearest> best = Optional.empty();
      int bestTry = 0;
      Optional<AsamanException> failure = Optional.empty();
      Deque<Guess> open = new ArrayDeque<>(List.of(guesses.first()));
      Optional<Guess> styled = guesses.styled().filter(_ -> mostTries > 1);
      styled.ifPresent(open::addFirst);
      Set<Guess> tried = new HashSet<>();
      while (!open.isEmpty() && tries < mostTries && tries < bestTry + MOST_IN_VAIN) {
        Guess guess = open.remove();
        if (!tried.add(guess)) {
          continue;
        }
        tries++;
        boolean byStyle = styled.equals(Optional.of(guess));
        listener.on(new Event.Phase(source.subject(), "recipe " + tries));
        RecipeBuilds builds = pythons.of(guess.python()).orElseThrow();
        try {
          Judged judged = task.judge().judge(task.build(builds, guess, compilation));
          if (best.isEmpty() || Judged.NEAREST_FIRST.compare(judged, best.get().judged()) < 0) {
            Recipe recipe = recipe(task, guess, judged.made(), compilation);
            best = Optional.of(new Nearest(recipe, judged, guesses.leftOut(guess)));
            bestTry = tries;
            open.clear();
            if (!judged.confirms(unexplained)) {
              open.addAll(guesses.after(guess, judged));
            }
            if (byStyle && !guesses.hasRightTools(judged)) {
              open.addFirst(guesses.first());
            }
          }
        } catch (AsamanException e) {
          if (e.problem().mayPass()) {
            throw e; // this may be the right recipe
          }
          if (best.isEmpty() && failure.isEmpty() && !byStyle) {
            failure = Optional.of(e);
            olderPython =
                pythons
                    .missingAt(guesses.date().moment())
                    .filter(_ -> guesses.name().tags().stream().allMatch(Tag::isAnyPlatform));
            open.addAll(guesses.after(guess, e.problem()));
          }
        }
      }
      return best.orElseThrow(failure::get);
    }

    private Recipe recipe(
        Task task, Guess guess, RecipeBuilds.Made made, Optional<Compilation> compilation) {
      String python = pythons.of(guess.python()).orElseThrow().interpreter().version();
      return recipe(
          task,
          python,
          guess.tools().asOf(),
          made,
          guess.imitation(),
          compilation,
          Optional.empty());
    }

    private Recipe recipe(
        Task task,
        String python,
        Instant asOf,
        RecipeBuilds.Made made,
        Imitation imitation,
        Optional<Compilation> compilation,
        Optional<HermeticBuild> hermetic) {
      SourcePackage source = task.source();
      return new Recipe(
          source.name().toString(),
          source.version().toString(),
          listed(task),
          new Recipe.ListedFile(
              source.sdist().fileName(), source.sdist().digest().hash(), source.sdist().url()),
          python,
          Optional.of(asOf),
          made.installed().stream().map(Recipe.Tool::of).toList(),
          pythons
              .any()
              .root()
              .filter(_ -> hermetic.isEmpty())
              .map(root -> root.digest().toString()),
          imitation,
          compilation.map(one -> one.withCratesOf(made, source.cargo())),
          hermetic);
    }

    /// What is said of the wheel that was asked about, which may be another than the hosted one.
    private VerificationResult compared(
        Task task, Optional<HostedWheel> hosted, HostedWheel wheel, Nearest result)
        throws InterruptedException {
      List<String> remarks = new ArrayList<>();
      Judged judged = result.judged();
      published = hosted.filter(one -> one.digest().equals(wheel.digest())).isPresent();
      if (!published) {
        remarks.add(Publication.mismatch(hosted.map(one -> one.digest().hash())));
        judged = task.judge().of(wheel).judge(judged.made());
      }
      Recipe recipe = result.recipe();
      if (machineCode
          && recipe.hermetic().isEmpty()
          && judged.members().stream().anyMatch(Finding::isMachineCode)) {
        ProofSearch.Outcome proof = prove(task, wheel, recipe, judged);
        recipe = proof.recipe();
        judged = proof.judged();
        if (judged.causes().contains(Cause.NOT_PROVEN) && recipe.root().isEmpty()) {
          PublisherCompiler publisher = PublisherCompiler.of(wheel);
          image = publisher.image();
          unstableRust = publisher.lacksRust();
        }
        remarks.addFirst(unstableRust.map(why -> why + "; ").orElse("") + proof.remark());
        recipe
            .compilation()
            .map(Compilation::crateVersions)
            .filter(crates -> !crates.isEmpty())
            .ifPresent(crates ->
                remarks.add("it has no Cargo.lock, so Cargo chose " + String.join(", ", crates)));
      }
      if (task.source().kind() == SourcePackage.Kind.COMMIT) {
        judged = judged.with(judged.members(), List.of(Cause.FROM_COMMIT));
      }
      recipe.hermetic().map(HermeticBuild::remark).ifPresent(remarks::add);
      if (unusedPins && judged.members().stream().anyMatch(Finding::isMachineCode)) {
        remarks.add("the hermetic lock of its source is for another Python or platform");
      }
      if (!recipe.imitation().mypyc().isEmpty() || recipe.hermetic().isPresent()) {
        judged = judged.withProofRequired();
      }
      wheel
          .refusal()
          .map(problem -> "contradicts itself: " + Wording.oneLine(problem))
          .ifPresent(remarks::add);
      if (!result.leftOut().isEmpty()) {
        String tools = String.join(", ", result.leftOut());
        remarks.add("was rebuilt without " + tools + ", which the source forbids or no index has");
      }
      if (!judged.sameName()) {
        remarks.add("the rebuilt wheel is called " + judged.made().fileName());
      }
      if (judged.grade().compareTo(Grade.EQUIVALENT) > 0) {
        int all = wheel.facts().files().size();
        long others = Judged.likeness(judged.members()).stream().filter(Finding::published).count();
        remarks.add(all - others + " of " + all + " files are identical");
      }
      buildDate.filter(_ -> published).flatMap(BuildDate::remark).ifPresent(remarks::add);
      boolean edited =
          !published && result.judged().grade().compareTo(Grade.IDENTICAL_WITH_CLOCK) <= 0;
      return reproduction(
          judged.grade(),
          edited ? List.of(Cause.EDITED) : judged.causes(),
          judged.members(),
          remarks,
          Optional.of(new Nearest(recipe, judged, result.leftOut())));
    }

    private ProofSearch.Outcome prove(Task task, HostedWheel wheel, Recipe recipe, Judged judged)
        throws InterruptedException {
      RecipeBuilds builds = pythons.of(recipe.pythonMinor()).orElseThrow();
      ProofSearch proof =
          new ProofSearch(
              task.judge().of(wheel),
              builds,
              (other, date) ->
                  other
                      .imitation()
                      .build(
                          builds,
                          task.source(),
                          task.listing(),
                          other.exactTools(Path.of(wheel.name().fileName())),
                          date,
                          other.compilation()),
              task.crates(),
              listener);
      return original instanceof Original.ByRecipe && recipe.compilation().isPresent()
          ? proof.check(recipe, judged)
          : proof.search(recipe, judged);
    }

    /// What is said where there is nothing to compare.
    VerificationResult failed(Problem problem) {
      if (problem instanceof Problem.BadInterpreter && original instanceof Original.ByRecipe) {
        throw new AsamanException(problem);
      }
      Failure failure = Failure.of(problem);
      Cause cause = failure.cause();
      boolean other = failure.contradicts();
      published &= !(other && original instanceof Original.Published);
      List<String> lines = new ArrayList<>(Wording.lines(problem));
      olderPython
          .filter(_ -> cause == Cause.BUILD_FAILS || cause == Cause.NO_TOOLS)
          .ifPresent(minor ->
              lines.set(
                  0, lines.getFirst() + "; it is older than your Python, so " + howToGet(minor)));
      unstableRust
          .filter(_ -> cause == Cause.BUILD_FAILS)
          .ifPresent(why -> lines.set(0, lines.getFirst() + "; " + why));
      buildDate.flatMap(BuildDate::remark).ifPresent(lines::add);
      return notCompared(cause, other, lines);
    }

    private static String howToGet(String minor) {
      return "run uv python install " + minor + " (if you pass --python, name that one too)";
    }

    private VerificationResult notCompared(Cause cause, boolean isOther, List<String> lines) {
      boolean other = isOther;
      List<String> remarks = new ArrayList<>();
      if (original instanceof Original.OnDisk file) {
        Path path = file.path();
        // Whether it is the published one needs no source to be told.
        try {
          Optional<String> own = Optional.of(Digest.ofFile(path).hash());
          Optional<String> hosted = hostedWheels.sha256(file);
          if (!hosted.equals(own)) {
            published = false;
            remarks.add(Publication.mismatch(hosted));
            other = other || hosted.isPresent();
          }
        } catch (AsamanException _) {
          // The index does not answer, which is told.
        } catch (IOException e) {
          throw AsamanException.unreadable(path, e);
        }
      }
      remarks.addAll(lines);
      return reproduction(
          other ? Grade.DIFFERENT : Grade.UNBUILDABLE,
          List.of(cause),
          List.of(),
          remarks,
          Optional.empty());
    }

    private VerificationResult reproduction(
        Grade grade,
        List<Cause> causes,
        List<Finding> members,
        List<String> remarks,
        Optional<Nearest> nearest) {
      nearest.ifPresent(found -> store.makeFindable(found.judged().made().wheel()));
      Artifact artifact =
          asked
              .map(wheel -> Artifact.of(wheel.name(), wheel.digest().hash()))
              .orElseGet(() ->
                  switch (original) {
                    case Original.Published wheel -> Artifact.of(wheel.name(), wheel.sha256());
                    case Original.OnDisk wheel -> Artifact.of(wheel.name(), "");
                    case Original.ByRecipe _ -> Artifact.of(original.release());
                  });
      return VerificationResult.of(
              artifact,
              grade == Grade.IDENTICAL_WITH_CLOCK
                  ? RebuildOutcome.exceptForTimes(causes, remarks, members)
                  : WheelOutcome.of(
                      original.release(), Judged.result(grade, members), causes, remarks, members))
          .with(
              new Publication(
                  published ? Publication.Status.PUBLISHED : Publication.Status.ALTERED,
                  asked
                      .filter(_ -> published)
                      .flatMap(wheel -> hostedWheels.publisher(wheel.name())),
                  uploaded))
          .with(
              new RebuildAttempt(
                  asked
                      .flatMap(wheel -> wheel.facts().generator())
                      .map(Object::toString)
                      .orElse(""),
                  nearest.map(Nearest::recipe),
                  nearest.map(found -> Rebuilt.of(found.judged().made())),
                  image,
                  tries,
                  Duration.ofNanos(System.nanoTime() - began)));
    }
  }
}
