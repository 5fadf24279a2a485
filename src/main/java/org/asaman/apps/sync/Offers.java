package org.asaman.apps.sync;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.index.Once;
import org.asaman.engine.index.SdistFinder;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;

/// The published wheels of the packages that are to be built. The index is asked only where the
/// application's lock names no files.
final class Offers {
  private static final int LONGEST_OPTION = 72;

  private final SyncPlan plan;
  private final Lazy<SdistFinder> finder;
  private final Once<RequirementLine, Optional<List<WheelName>>> wheels = new Once<>();
  private volatile boolean unreached;

  Offers(SyncState state) {
    this.plan = state.plan();
    this.finder = new Lazy<>(() -> new SdistFinder(state.indexes().sdists()));
  }

  private List<PlannedWheel> planned(OnlyBinary name) {
    return plan.wheels().stream()
        .filter(one ->
            one.line()
                .project()
                .filter(project -> name.covers(project, one.target().key().platform().toString()))
                .isPresent())
        .toList();
  }

  /// Whether the application has this package, and builds it from source.
  boolean isBuilt(OnlyBinary name) {
    return planned(name).stream()
        .anyMatch(one -> !one.target().takesPublished(one.line(), plan.request()));
  }

  /// Whether `--only-binary` would work for a package, with each Python.
  boolean fit(OnlyBinary name) {
    return isBuilt(name)
        && planned(name).stream()
            .allMatch(one ->
                !one.target().input().isPatched(one.line())
                    && of(one.line()).orElse(List.of()).stream()
                        .anyMatch(one.target().python()::installs));
  }

  /// The same for every platform, if the published wheels of this one fit all. Installers would
  /// take them there too.
  OnlyBinary widened(OnlyBinary name) {
    List<WheelName> fitting =
        planned(name).stream()
            .flatMap(one ->
                of(one.line()).orElse(List.of()).stream().filter(one.target().python()::installs))
            .toList();
    boolean pure = !fitting.isEmpty() && fitting.stream().allMatch(WheelName::isForAnyPlatform);
    return pure ? OnlyBinary.of(name.name()) : name;
  }

  /// Whether the published wheels of a package are known, and a Python has none among them.
  boolean lacksWheel(OnlyBinary name) {
    return planned(name).stream()
        .anyMatch(one ->
            of(one.line())
                .filter(all -> all.stream().noneMatch(one.target().python()::installs))
                .isPresent());
  }

  /// Refuses a new name of `--only-binary` that has no wheel, before the settings keep it.
  void requireForNewNames() {
    Set<OnlyBinary> fresh = new TreeSet<>(plan.request().build().packages().onlyBinary());
    fresh.removeAll(plan.request().source().stored().onlyBinary());
    for (OnlyBinary name : fresh) {
      refuseIf(
          name.platform().isPresent() && !widened(name).equals(name),
          "the published wheel of " + name.name() + " fits every platform",
          "take it for all of them with --only-binary " + name.name());
      for (PlannedWheel one : planned(name)) {
        if (one.step() == PlannedWheel.Step.PUBLISHED
            && of(one.line())
                .filter(all -> all.stream().noneMatch(one.target().python()::mayInstall))
                .isPresent()) {
          throw new AsamanException(
              new Problem.NotFound(
                  "a wheel of " + one.subject() + " for Python " + one.target().key(),
                  "for " + plan.request().input(),
                  "take " + name + " out of --only-binary"));
        }
      }
    }
  }

  /// Whether a package has machine code: its pins say so, or else its published wheels.
  boolean compiles(PlannedWheel wheel) {
    if (wheel.entry().isPresent() && plan.request().kind().hermetic()) {
      return wheel.entry().get().pins().packages().stream()
          .anyMatch(one -> one.name().startsWith("gcc"));
    }
    return of(wheel.line()).orElse(List.of()).stream().anyMatch(name -> !name.isForAnyPlatform());
  }

  /// Empty if the index does not answer. The build then reports that, and nothing else here waits
  /// for it.
  private Optional<List<WheelName>> of(RequirementLine line) {
    return wheels.get(
        line,
        () -> {
          try {
            return unreached && line.files().isEmpty()
                ? Optional.empty()
                : Optional.of(
                    finder.get().wheels(line).stream()
                        .flatMap(name -> WheelName.tryParse(name).stream())
                        .toList());
          } catch (AsamanException | SetupException _) {
            unreached = true;
            return Optional.empty();
          }
        });
  }

  /// The option that takes the published wheels of these packages, in parts that fit on a line.
  static List<String> option(List<OnlyBinary> names) {
    List<String> parts = new ArrayList<>();
    for (OnlyBinary name : names) {
      if (parts.isEmpty() || parts.getLast().length() + name.toString().length() > LONGEST_OPTION) {
        parts.add("--only-binary " + name);
      } else {
        parts.add(parts.removeLast() + "," + name);
      }
    }
    return parts;
  }
}
