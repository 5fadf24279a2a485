package org.asaman.engine.execution.sandbox;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ExecutableSearchPath;

/// Which sandbox the user asked for, the strongest first.
public enum SandboxKind {
  AUTO,
  BWRAP,
  UNSHARE,
  LANDLOCK,
  NONE;

  /// The sandboxes to try, in this order; none where a program is missing.
  ///
  /// @param folder an empty one, which lasts as long as they are used
  List<Sandbox> sandboxes(Map<String, String> environment, SandboxLimits limits, Path folder) {
    return switch (this) {
      case AUTO ->
          Stream.of(values())
              .filter(choice -> choice != this)
              .flatMap(choice -> choice.sandboxes(environment, limits, folder).stream())
              .toList();
      case BWRAP ->
          ExecutableSearchPath.of(environment)
              .find("bwrap")
              .map(program ->
                  List.<Sandbox>of(
                      new BubblewrapSandbox(program, limits, ProcMount.PRIVATE),
                      new BubblewrapSandbox(program, limits, ProcMount.HOST)))
              .orElse(List.of());
      case UNSHARE ->
          List.of(
              new UnshareSandbox(limits, ProcMount.PRIVATE, /* trustsSystem= */ true),
              new UnshareSandbox(limits, ProcMount.HOST, /* trustsSystem= */ true));
      case LANDLOCK ->
          LandlockSandbox.find(folder, environment, limits).stream().map(Sandbox.class::cast).toList();
      case NONE -> List.of();
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
