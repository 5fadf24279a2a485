package org.asaman.engine.build;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;

/// The source distribution of a project's folder.
///
/// @param built its build, whose source is the folder
/// @param tools build the wheel too
public record ProjectSdist(BuiltWheel built, ProjectTools tools) {
  static Map<Digest, ProjectSdist> byDigest(List<Job> jobs) {
    return jobs.stream()
        .flatMap(job -> job.project().stream())
        .collect(
            Collectors.toMap(sdist -> sdist.built.digest(), sdist -> sdist, (first, _) -> first));
  }
}
