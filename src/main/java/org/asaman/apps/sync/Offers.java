package org.asaman.apps.sync;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.index.Once;
import org.asaman.engine.index.SdistFinder;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.Tag;
import org.asaman.formats.wheel.WheelName;

/// The published wheels of the packages that are to be built. The index is asked only where the
/// application's lock names no files.
final class Offers {
  private static final int LONGEST_OPTION = 72;

  private final SyncPlan plan;
  private final Lazy<SdistFinder> finder;
  private final Once<RequirementLine, List<WheelName>> wheels = new Once<>();

  Offers(SyncState state) {
    this.plan = state.plan();
    this.finder =
        new Lazy<>(() ->
            new SdistFinder(
                state
                    .planner()
                    .indexes(
                        plan.request().build(),
                        plan.targets().stream().map(SyncTarget::input).toList())
                    .sdists()));
  }

  /// Whether `--only-binary` would work for a package, with each Python.
  boolean fit(ProjectName name) {
    List<PlannedWheel> planned =
        plan.wheels().stream()
            .filter(one -> one.line().project().equals(Optional.of(name)))
            .toList();
    return !planned.isEmpty()
        && planned.stream()
            .allMatch(one ->
                !one.target().input().takesPublished(one.line(), plan.request().build().packages())
                    && !one.target().input().isPatched(one.line())
                    && of(one.line()).stream().anyMatch(one.target().python()::installs));
  }

  /// Whether a package has machine code: its pins say so, or else its published wheels.
  boolean compiles(PlannedWheel wheel) {
    return wheel.entry().isPresent() && plan.request().kind().hermetic()
        ? wheel.entry().get().pins().packages().stream()
            .anyMatch(one -> one.name().startsWith("gcc"))
        : of(wheel.line()).stream()
            .anyMatch(name -> !name.tags().stream().allMatch(Tag::isAnyPlatform));
  }

  private List<WheelName> of(RequirementLine line) {
    return wheels.get(
        line,
        () -> {
          try {
            return finder.get().wheels(line).stream()
                .flatMap(name -> WheelName.tryParse(name).stream())
                .toList();
          } catch (AsamanException _) {
            return List.of(); // its build reports that
          }
        });
  }

  /// The option that takes the published wheels of these packages, in parts that fit on a line.
  static List<String> option(List<ProjectName> names) {
    List<String> parts = new ArrayList<>();
    for (ProjectName name : names) {
      if (parts.isEmpty() || parts.getLast().length() + name.value().length() > LONGEST_OPTION) {
        parts.add("--only-binary " + name);
      } else {
        parts.add(parts.removeLast() + "," + name);
      }
    }
    return parts;
  }
}
