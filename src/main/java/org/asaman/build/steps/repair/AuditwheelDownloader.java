package org.asaman.build.steps.repair;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.python.PythonInterpreter;

/// Provides auditwheel and the other tools that repair wheels. Their versions and hashes are pinned
/// in the resource `repair-tools.txt`.
public record AuditwheelDownloader(
    DiskCacheStore store,
    TargetSystem system,
    BuildToolWheelProvider wheelProvider,
    Optional<String> offlineSource) {
  /// The pinned version of auditwheel or of a package that it needs, with the file name of its
  /// x86-64 wheel.
  private record Tool(PinnedBuildRequirement pin, String fileName) {}

  private static final List<Tool> TOOLS =
      ClasspathResources.lines("engine/repair/repair-tools.txt")
          .map(line -> line.split(" # ", 2))
          .map(parts -> new Tool(PinnedBuildRequirement.parse(parts[0]), parts[1]))
          .toList();
  public static final List<PinnedBuildRequirement> PINS = TOOLS.stream().map(Tool::pin).toList();
  private static final Version MIN_PYTHON_VERSION = Version.parse("3.10");

  private static Stream<BuildToolWheel> findCachedWheel(Tool tool, DiskCacheStore store) {
    PinnedBuildRequirement pin = tool.pin();
    return pin.hashes().stream()
        .flatMap(hash -> store.findBySha256(hash.hex()).stream())
        .map(digest -> BuildToolWheel.fromIndex(pin, tool.fileName(), digest))
        .limit(1);
  }

  public List<BuildToolWheel> fetchWheels() {
    PythonInterpreter interpreter = system.python();
    String subject = PINS.getFirst().name() + " " + PINS.getFirst().version();
    if (Version.parse(interpreter.version()).compareTo(MIN_PYTHON_VERSION) < 0) {
      throw interpreter.unsuitableError(
          "bundling shared libraries with %s needs Python %s or newer"
              .formatted(subject, MIN_PYTHON_VERSION),
          Hint.of("pass a newer Python with `--python`, or build without `--repair`"));
    }
    List<BuildToolWheel> cachedWheels =
        offlineSource.isPresent() && LinuxTargetPlatform.BUILD_HOST.isCurrent()
            ? TOOLS.stream().flatMap(tool -> findCachedWheel(tool, store)).toList()
            : List.of();
    try {
      return cachedWheels.size() == TOOLS.size()
          ? cachedWheels
          : wheelProvider.fetchAll(subject, PINS);
    } catch (AsamanException e) {
      throw offlineSource.isPresent() && !(e.problem() instanceof Problem.HashMismatch)
          ? new AsamanException(
              new Problem.NotFound(
                  subject + " (which bundles shared libraries) or a dependency of it",
                  offlineSource.get(),
                  Hint.of(
                      "to cache them, build once online with `--repair` and the same `--cache-dir`")),
              e)
          : e;
    }
  }
}
