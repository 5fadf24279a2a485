package org.asaman.sync.install;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.check.input.venv.InstalledDistInfo;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;

/// Keeps the releases that the gate has stopped from running in an existing environment. Another
/// installer may have put them there already, as `uv add` does.
public record StoppedReleases(ProjectEnvironment venv) {
  /// Whether the guard still refuses a release that an earlier sync has stopped.
  public boolean isAnyRefused() {
    return venv.findSitePackages()
        .filter(site ->
            !new Guard(site, venv.request()).readState().get(GuardState.Field.STOPPED).isEmpty())
        .isPresent();
  }

  /// Hands the stopped releases to the guard.
  ///
  /// @return a warning if one of them is installed
  public Optional<Message> refuse(VerificationRunResult run) {
    // Any other stated fact is about the project's own wheel, and does not accuse the release.
    Set<Release> stopped =
        run.evaluatedWheels().stream()
            .filter(wheel -> wheel.update().isPresent() || wheel.result().statedFact().isEmpty())
            // A move to git or a URL says nothing against the index's release of that version.
            .filter(
                wheel -> wheel.result().update().filter(UpdateCheckResult::movesToUrl).isEmpty())
            .filter(WheelVerificationVerdict::isStopped)
            .flatMap(wheel -> wheel.result().artifact().release().stream())
            .map(Release::withoutLocal)
            .collect(Collectors.toSet());
    if (stopped.isEmpty() || !venv.exists()) {
      return Optional.empty();
    }
    VirtualEnvironment environment = VirtualEnvironment.of(venv.folder());
    List<InstalledDistInfo> installed =
        environment.packages().stream()
            .filter(info -> stopped.contains(info.release().withoutLocal()))
            .toList();
    new Guard(environment.sitePackages(), venv.request()).refuse(stopped, installed);
    if (installed.isEmpty()) {
      return Optional.empty();
    }
    List<String> names = installed.stream().map(info -> info.release().displayName()).toList();
    return Optional.of(
        Message.of(
                "already installed in "
                    + venv.folder()
                    + ": "
                    + ProblemFormatter.abbreviateList(names, 5))
            .withDetail(
                venv.request().usesGuard()
                    ? "Python refuses to import a stopped release, but its code may have run before"
                    : "with `guard = false`, nothing keeps a stopped release from running")
            .withHints(
                Hint.of("lock another version or accept this one, and then run `asaman sync`")));
  }
}
