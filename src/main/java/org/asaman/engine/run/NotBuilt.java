package org.asaman.engine.run;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// The packages of a lock that a run leaves out.
///
/// @param given the wheels that are already there. Load tests get these too
/// @param skipped those that have failed before
public record NotBuilt(Map<Release, Path> given, Set<ProjectName> skipped) {
  public boolean has(Release release) {
    return given.containsKey(release) || skipped.contains(release.name());
  }

  /// The same, also without the packages that failed among these outcomes.
  public NotBuilt after(List<Outcome> earlier) {
    return new NotBuilt(
        given,
        Stream.concat(
                skipped.stream(),
                Outcome.failures(earlier).stream().flatMap(one -> one.project().stream()))
            .collect(Collectors.toSet()));
  }
}
