package org.asaman.host.index;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;

/// An available sdist, with the project and version parsed from a file name such as
/// `NAME-VERSION.tar.gz`.
public record SdistCandidate(ProjectName project, Version version, DistributionFile file) {
  /// The supported archive formats, in order of preference for a version with several sdists.
  private static final List<String> SUFFIXES =
      List.of(".tar.gz", ".tgz", ".tar.bz2", ".tar.xz", ".zip");

  /// Returns the file as a candidate, or empty if it is not an sdist of the project.
  public static Optional<SdistCandidate> of(DistributionFile file, ProjectName project) {
    return parseVersion(file.filename(), project)
        .map(version -> new SdistCandidate(project, version, file));
  }

  /// Parses the version from a file name. Returns empty if the file is not an sdist of the project.
  ///
  /// Before PEP 625, both names and versions could contain dashes, so the project name is needed to
  /// find where the version starts.
  public static Optional<Version> parseVersion(String fileName, ProjectName project) {
    Optional<String> suffix = findSuffix(fileName);
    if (suffix.isEmpty()) {
      return Optional.empty();
    }
    String stem = fileName.substring(0, fileName.length() - suffix.get().length());
    for (int dash = stem.indexOf('-'); dash >= 0; dash = stem.indexOf('-', dash + 1)) {
      if (ProjectName.normalize(stem.substring(0, dash)).equals(project.value())) {
        return Version.tryParse(stem.substring(dash + 1));
      }
    }
    return Optional.empty();
  }

  private static Optional<String> findSuffix(String fileName) {
    return SUFFIXES.stream().filter(fileName::endsWith).findFirst();
  }

  /// Returns the rank of this sdist's archive format, where 0 is the most preferred.
  public int formatRank() {
    return SUFFIXES.indexOf(findSuffix(file.filename()).orElseThrow());
  }

  /// Builds a file name from the normalized project name, the normalized version and the original
  /// file extension. For example, `Foo.Bar-v1.0.tar.gz` becomes `foo_bar-1.0.tar.gz`.
  public String normalizedFileName() {
    return project.value().replace('-', '_')
        + "-"
        + version
        + findSuffix(file.filename()).orElseThrow();
  }
}
