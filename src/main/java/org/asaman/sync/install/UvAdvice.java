package org.asaman.sync.install;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.event.Event;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.otherlocks.InstallPart;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.model.Dependency;
import org.asaman.sync.read.WheelFile;

/// Finds the built wheels that uv would exchange for published ones, though the lock stays the
/// same.
///
/// @param planned all wheels for the environment's Python
/// @param installed those that this run installs
record UvAdvice(UvSettings settings, List<WheelFile> planned, WantedWheels installed) {

  /// `uv sync` removes what it does not select, and `uv run` adds what is missing or has another
  /// version.
  Optional<Event> once(
      InputReader.Parsed input, Map<String, String> markers, InstallManifest manifest) {
    if (!settings.runSyncs()) {
      return Optional.empty();
    }
    Set<ProjectName> usual =
        InstallPart.ofUvSync(input, markers).stream()
            .flatMap(line -> line.project().stream())
            .collect(Collectors.toSet());
    List<String> names =
        planned.stream()
            .filter(WheelFile::isOwn)
            .map(wheel -> wheel.name().name())
            .filter(name ->
                installed.has(name)
                    ? (!usual.contains(name) || settings.reinstalls(name) || hasOtherVersion(name))
                    : usual.contains(name))
            .map(ProjectName::value)
            .distinct()
            .toList();
    return manifest.advise(names)
        ? Optional.of(
            new Event.Note(
                "uv sync and uv run can bring back the published "
                    + Wording.some(names, 3)
                    + "; to prevent that, set UV_NO_SYNC=1, and run asaman sync in place of uv sync"))
        : Optional.empty();
  }

  /// A build may add a local label.
  private boolean hasOtherVersion(ProjectName name) {
    return Optional.ofNullable(installed.all().get(name))
        .flatMap(
            one -> Dependency.of(one.line()).filter(pin -> !pin.release().equals(one.release())))
        .isPresent();
  }
}
