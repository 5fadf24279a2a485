package org.asaman.build.execution.sandbox;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.host.process.ExecutableSearchPath;

/// The values of the `--sandbox` option. The sandboxes are listed from most to least secure, and
/// `AUTO` tries them in that order.
public enum SandboxKind {
  AUTO,
  BWRAP,
  UNSHARE,
  LANDLOCK,
  NONE;

  /// Returns the sandboxes to try, in order. Omits sandboxes that need a missing program, such as
  /// `bwrap`.
  ///
  /// @param scriptDirectory an empty directory for the Landlock sandbox's scripts. Do not delete it
  ///   while the sandbox is in use
  List<Sandbox> candidates(
      Map<String, String> environment, SandboxLimits limits, Path scriptDirectory) {
    return switch (this) {
      case AUTO ->
          Stream.of(values())
              .filter(kind -> kind != this)
              .flatMap(kind -> kind.candidates(environment, limits, scriptDirectory).stream())
              .toList();
      case BWRAP ->
          ExecutableSearchPath.of(environment)
              .find("bwrap")
              .map(executable ->
                  List.<Sandbox>of(
                      new BubblewrapSandbox(executable, limits, ProcfsMountMode.PRIVATE),
                      new BubblewrapSandbox(executable, limits, ProcfsMountMode.HOST)))
              .orElse(List.of());
      case UNSHARE ->
          List.of(
              new UnshareSandbox(limits, ProcfsMountMode.PRIVATE, /* trustsSystem= */ true),
              new UnshareSandbox(limits, ProcfsMountMode.HOST, /* trustsSystem= */ true));
      case LANDLOCK ->
          LandlockSandbox.find(scriptDirectory, environment, limits).stream()
              .map(Sandbox.class::cast)
              .toList();
      case NONE -> List.of();
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
