package org.asaman.engine.build.repair;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.resource.Resource;

/// The tools that repair wheels: pinned with this program, each file by its hash.
public record RepairTools(
    CacheStore store, TargetSystem system, BuildToolWheelProvider offered, Optional<String> offline) {
  /// @param fileName of its wheel for x86-64
  private record Tool(PinnedBuildRequirement pin, String fileName) {}

  private static final List<Tool> TOOLS =
      Resource.lines("engine/repair/repair-tools.txt")
          .map(line -> line.split(" # ", 2))
          .map(parts -> new Tool(PinnedBuildRequirement.parse(parts[0]), parts[1]))
          .toList();
  public static final List<PinnedBuildRequirement> PINS = TOOLS.stream().map(Tool::pin).toList();
  private static final Version OLDEST_PYTHON = Version.parse("3.10");

  private static Stream<BuildToolWheel> stored(Tool tool, CacheStore store) {
    PinnedBuildRequirement pin = tool.pin();
    return pin.hashes().stream()
        .flatMap(hash -> store.named(hash.hex()).stream())
        .map(file ->
            new BuildToolWheel(pin.name(), pin.version(), tool.fileName(), file, BuildToolWheel.Origin.INDEX))
        .limit(1);
  }

  public List<BuildToolWheel> wheels() {
    Interpreter interpreter = system.python();
    String subject = PINS.getFirst().name() + " " + PINS.getFirst().version();
    if (Version.parse(interpreter.version()).compareTo(OLDEST_PYTHON) < 0) {
      throw interpreter.refusal(
          "is too old for --repair: " + subject + " needs Python " + OLDEST_PYTHON,
          "build without --repair, or with a newer --python");
    }
    List<BuildToolWheel> bundled =
        offline.isPresent() && system.bundlesLibraries()
            ? TOOLS.stream().flatMap(tool -> stored(tool, store)).toList()
            : List.of();
    try {
      return bundled.size() == TOOLS.size() ? bundled : offered.fetchAll(subject, PINS);
    } catch (AsamanException e) {
      throw offline.isPresent() && !(e.problem() instanceof Problem.HashMismatch)
          ? new AsamanException(
              new Problem.NotFound(
                  subject + " and what it needs",
                  offline.get(),
                  "use --repair once with an index and the same --cache-dir, which then has them"),
              e)
          : e;
    }
  }
}
