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
/// @param date when the wheel was uploaded, or what comes nearest to that
/// @param alsoNative whether the release has wheels with machine code too
/// @param pythons the minor versions that may have built it, the likeliest first
/// @param switches variables by which the build script is asked for extension modules
/// @param mypyc the modules that the wheel has compiled with mypyc
/// @param repairs whether wheels can be repaired where they are built
/// @param canonicalTime the time of its files, if asaman wrote the wheel
/// @param setuptools the newest setuptools of a moment
record RebuildRecipeGuesser(
    WheelName name,
    WheelArchiveProperties wheel,
    PublisherUmaskGuesser permissions,
    SourcePackage source,
    EstimatedWheelBuildDate date,
    boolean alsoNative,
    List<String> pythons,
    List<String> switches,
    Supplier<List<String>> mypyc,
    boolean repairs,
    Optional<Long> canonicalTime,
    Function<Instant, Optional<Version>> setuptools) {

  /// Setuptools uses an installed `wheel` before its own copy: releases that wrote METADATA each in
  /// another way.
  private static final List<String> OLDER_WHEELS =
      List.of("wheel==0.37.1", "wheel==0.34.2", "wheel==0.30.0", "wheel==0.43.0");

  /// What tools write where nobody tells them the time: 1980, 2016 and 2020-02-02.
  private static final Set<Long> CONSTANT_TIMES = Set.of(315532800L, 1451606400L, 1580601600L);

  /// How a hosted wheel may have been made: one point of the space that is searched.
  ///
  /// @param python the minor version of the interpreter
  record Guess(String python, ToolSelection.Resolved tools, PublisherBuildSettings imitation) {

    Guess withPython(String other) {
      return new Guess(other, tools, imitation);
    }

    Guess withPins(List<String> pins) {
      return new Guess(python, new ToolSelection.Resolved(pins, tools.cutoff()), imitation);
    }

    Guess withAsOf(Instant asOf) {
      return new Guess(python, new ToolSelection.Resolved(tools.pins(), asOf), imitation);
    }

    Guess with(PublisherBuildSettings other) {
      return new Guess(python, tools, other);
    }
  }

  /// What the wheel itself says.
  Guess first() {
    List<String> pins = wheel.generator().map(g -> g.pins(source.buildSystem())).orElse(List.of());
    return new Guess(
        pythons.getFirst(),
        new ToolSelection.Resolved(pins, date.moment()),
        new PublisherBuildSettings(
            FrontEnd.PEP517,
            tagOptions("")
                .filter(options ->
                    options.contains(PublisherBuildSettings.STABLE_ABI) && source.cargo().isEmpty())
                .orElse(List.of()),
            wheel
                .lastTime()
                .filter(time -> wheel.times().size() == 1 && !CONSTANT_TIMES.contains(time))
                // ZIP has even seconds only, and the time of asaman is odd.
                .map(time -> time + 1 == BuildSettings.DEFAULT_EPOCH ? time + 1 : time),
            permissions.umask(),
            permissions.sourceFiles(),
            wheel.zipSystem(),
            !isBuiltWithoutExtensions(),
            List.of(),
            List.of(),
            platform(name).filter(_ -> repairs),
            canonicalTime,
            Optional.empty()));
  }

  /// The first guess with the tool that the style of METADATA points to. A style can mislead, so
  /// this is left out where a wrong guess would cost a compilation.
  Optional<Guess> styled() {
    Guess plain = first();
    List<String> pins = plain.tools().pins();
    return wheel
        .style()
        .filter(_ -> !pins.isEmpty() && !wheel.hasMachineCode())
        .map(style -> plain.withPins(List.of(pins.getFirst(), style.pin)));
  }

  /// Whether a rebuild has all that the choice of tools can give.
  boolean hasRightTools(RebuildComparisonResult judged) {
    // The named `wheel` writes the requirements. Debian's old setuptools sorts them first, and no
    // index has that one.
    return judged.grade().compareTo(RebuildSimilarityLevel.SAME_CONTENT) <= 0
        || (wheel.style().filter(SetuptoolsMetadataStyle::isOfOldSetuptools).isPresent()
            && judged.onlyListsRequirementsDifferently());
  }

  /// The platform that the wheel was repaired for: the newest of those that it names.
  static Optional<String> platform(WheelName name) {
    return name.tags().stream()
        .map(WheelTag::platform)
        .filter(platform -> platform.matches(PublisherBuildSettings.PLATFORM))
        .max(Comparator.comparing(RebuildRecipeGuesser::libc));
  }

  /// The version of the C library that a platform tag asks for.
  private static Version libc(String platform) {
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
    return alsoNative && usesSetuptools() && !wheel.hasMachineCode() && name.isForAnyPlatform();
  }

  /// What may be meant if this one gave no wheel.
  List<Guess> after(Guess guess, Problem problem) {
    List<Guess> next = new ArrayList<>();
    if (guess.imitation().platform().isPresent()) {
      next.add(guess.with(guess.imitation().withoutRepair()));
    }
    // Tools that are older than the Python here may not run on it.
    PythonReleaseDates.releaseDate(guess.python())
        .filter(guess.tools().cutoff()::isBefore)
        .map(guess::withAsOf)
        .ifPresent(later -> {
          next.add(later);
          next.add(later.withPins(List.of()));
        });
    if (problem instanceof Problem.UnresolvedBuildRequirements) {

      next.add(guess.withAsOf(date.moment().plus(Duration.ofDays(30))));
      next.add(guess.withPins(List.of()));
    }
    otherPythons(guess).limit(3).forEach(next::add);
    if (usesSetuptools()) {
      next.add(guess.with(guess.imitation().byBdistWheel(List.of())));
    }
    date.daysBefore().stream().skip(2).map(days -> before(guess, days)).forEach(next::add);
    return next;
  }

  /// What the wheel names as its tools, and a guess does without.
  List<String> leftOut(Guess guess) {
    Set<ProjectName> chosen = names(guess.tools().pins());
    return first().tools().pins().stream()
        .filter(pin -> !chosen.contains(Requirement.parse(pin).name()))
        .toList();
  }

  private static Set<ProjectName> names(List<String> requirements) {
    return requirements.stream()
        .map(text -> Requirement.parse(text).name())
        .collect(Collectors.toSet());
  }

  private Stream<Guess> otherPythons(Guess guess) {
    return pythons.stream().filter(python -> !python.equals(guess.python())).map(guess::withPython);
  }

  /// With the setuptools of an earlier day, and all else as it was.
  private Guess olderSetuptools(Guess guess, int days) {
    List<String> pins = new ArrayList<>(guess.tools().pins());
    pins.removeIf(pin -> pin.startsWith("setuptools"));
    setuptools
        .apply(guess.tools().cutoff().minus(Duration.ofDays(days)))
        .ifPresent(version -> pins.add("setuptools==" + version));
    return guess.withPins(pins);
  }

  private Guess before(Guess guess, int days) {
    return guess.withAsOf(date.moment().minus(Duration.ofDays(days)));
  }

  /// What may be meant if this one came so near.
  List<Guess> after(Guess guess, RebuildComparisonResult judged) {
    List<Guess> next = new ArrayList<>();
    if (judged.machineCodeAlone() && guess.imitation().platform().isPresent()) {
      PublisherBuildSettings.FOLDERS.stream()
          .skip(1)
          .forEach(folder -> next.add(guess.with(guess.imitation().in(folder))));
    }
    if (judged.grade() == RebuildSimilarityLevel.IDENTICAL || judged.machineCodeAlone()) {
      return next; // each further try would compile it all again
    }
    PublisherBuildSettings imitation = guess.imitation();
    if (judged.grade() == RebuildSimilarityLevel.IDENTICAL_WITH_CLOCK) {
      // One time for all files may be the backend's own. Setuptools has none.
      if (imitation.sourceDateEpoch().isPresent() && !usesSetuptools()) {
        next.add(guess.with(imitation.withoutEpoch()));
      }
      return next;
    }
    if (!judged.sameName() && usesSetuptools()) {
      tagOptions(judged.made().fileName())
          .ifPresent(options -> next.add(guess.with(imitation.byBdistWheel(options))));
    }
    if (judged.madeMachineCode() && !wheel.hasMachineCode()) {
      next.add(guess.with(imitation.withExtensions(false, List.of())));
    }
    if (!judged.madeMachineCode() && wheel.hasMachineCode() && !switches.isEmpty()) {
      next.addFirst(withSwitches(guess, switches));
      if (switches.size() > 1) {
        switches.forEach(one -> next.add(withSwitches(guess, List.of(one))));
      }
    }
    if (!judged.madeMachineCode() && switches.isEmpty() && wheel.hasMachineCode()) {
      withMypyc(guess).ifPresent(next::addFirst);
    }
    if (judged.causes().contains(MismatchOrFailureCause.MODES)) {
      permissions.alternatives(imitation).forEach(other -> next.add(guess.with(other)));
    }
    List<VerificationFinding> installed =
        RebuildComparisonResult.likeness(judged.members()).stream()
            .filter(VerificationFinding::isInstalled)
            .toList();
    if (imitation.sourceDateEpoch().filter(time -> time % 2 == 0).isPresent()
        && !installed.isEmpty()) {
      // The time often explains a changed file, but rarely an added or missing one.
      boolean changed = installed.stream().anyMatch(m -> m.published() && m.expected());
      next.add(changed ? 0 : next.size(), guess.with(imitation.oneSecondLater()));
    }
    if (hasRightTools(judged) || judged.onlyHasMore()) {
      return next;
    }
    List<String> pins = guess.tools().pins();
    if (wheel.generator().filter(BuildBackendNameAndVersion::usesInstalledWheel).isPresent()
        && pins.stream().anyMatch(pin -> pin.startsWith("setuptools=="))) {
      OLDER_WHEELS.forEach(older -> next.add(guess.withPins(List.of(pins.getFirst(), older))));
    }
    boolean anySetuptools = pins.isEmpty() || pins.getFirst().startsWith("wheel==");
    if (anySetuptools || !installed.isEmpty()) {
      date.daysBefore()
          .forEach(
              days -> next.add(anySetuptools ? olderSetuptools(guess, days) : before(guess, days)));
    }
    if (imitation.frontEnd() == FrontEnd.PEP517 && usesSetuptools()) {
      next.add(guess.with(imitation.byBdistWheel(List.of())));
    }
    otherPythons(guess).forEach(next::add);
    return next;
  }

  /// With the extension modules that a build script makes only when it is asked to.
  private Guess withSwitches(Guess guess, List<String> names) {
    List<String> pins = new ArrayList<>(guess.tools().pins());
    pins.addAll(PackagePins.impliedBuildTools(names, source.name()));
    PublisherBuildSettings asked = guess.imitation().withExtensions(true, names);
    // The backend's two hooks would run mypyc twice in one process, which mypy's own setup.py does
    // not survive.
    boolean once = usesSetuptools() && names.stream().anyMatch(name -> name.contains("MYPYC"));
    return guess.withPins(pins).with(once ? asked.byBdistWheel(asked.options()) : asked);
  }

  /// Some projects change to setuptools and mypyc only when they publish.
  private Optional<Guess> withMypyc(Guess guess) {
    List<String> pins = new ArrayList<>(guess.tools().pins());
    pins.addAll(List.of("setuptools", "mypy"));
    return Optional.of(mypyc.get())
        .filter(modules -> !modules.isEmpty())
        .map(modules -> guess.withPins(pins).with(guess.imitation().withMypyc(modules)));
  }

  private boolean usesSetuptools() {
    return source.buildSystem().backend().startsWith("setuptools");
  }

  /// A wheel for Python 2 and 3 was asked for as such; one for a certain Python built by it.
  private Optional<List<String>> tagOptions(String madeName) {
    Set<String> languages =
        name.tags().stream().map(WheelTag::interpreter).collect(Collectors.toSet());
    if (languages.equals(Set.of("py2", "py3"))) {
      return Optional.of(List.of("--universal"));
    }
    if (languages.size() > 1) {
      return Optional.empty();
    }
    String language = languages.iterator().next();
    if (language.matches(PublisherBuildSettings.LANGUAGE)
        && name.tags().stream().allMatch(tag -> tag.abi().equals("abi3"))) {
      return Optional.of(List.of(PublisherBuildSettings.STABLE_ABI, language));
    }
    return madeName.contains("-" + language + "-")
            || !language.matches(PublisherBuildSettings.LANGUAGE)
        ? Optional.empty()
        : Optional.of(List.of("--python-tag", language));
  }
}
