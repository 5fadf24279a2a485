package org.asaman.proof.stress;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.build.RecordedWheel;
import org.asaman.engine.event.Listener;
import org.asaman.engine.exec.SandboxChoice;
import org.asaman.engine.service.BuildRequest;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// Builds, and builds again.
///
/// @param naked whether what a build fixes is lifted too
/// @param fresh rebuilds also what was rebuilt before
/// @param recorded the wheels that must come out again
public record Stress(
    Set<Variation> vary, boolean naked, boolean fresh, List<RecordedWheel> recorded) {

  /// Gives a verdict for each wheel. With `place`, the wheels go into the output folder too.
  public List<Verdict> run(
      BuildService service, BuildRequest request, boolean place, Listener listener)
      throws InterruptedException {
    boolean sandbox = request.sandbox() != SandboxChoice.NONE;
    Map<Release, RecordedWheel> given =
        recorded.stream().collect(Collectors.toMap(RecordedWheel::release, wheel -> wheel));
    List<Verdict> verdicts =
        service
            .rebuild(
                request,
                recorded,
                place,
                fresh,
                (rebuilds, servers) ->
                    new Rebuilder(
                        service.store(), rebuilds, vary, naked, sandbox, given, servers, listener),
                listener)
            .stream()
            .flatMap(List::stream)
            .toList();
    given.forEach((release, wheel) -> {
      if (verdicts.stream().noneMatch(verdict -> isOf(release, verdict))) {
        throw AsamanException.badFile(
            wheel.wheel(), "has the build record of another wheel", "build it again");
      }
    });
    return verdicts;
  }

  public static boolean isOf(Release release, Verdict verdict) {
    return verdict.name().equals(release.name().toString())
        && Version.tryParse(verdict.version()).filter(release.version()::equals).isPresent();
  }
}
