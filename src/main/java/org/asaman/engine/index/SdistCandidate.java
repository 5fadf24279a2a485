package org.asaman.engine.index;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;

/// A source distribution that is on offer: a file named `NAME-VERSION` and a suffix.
public record SdistCandidate(ProjectName project, Version version, DistributionFile file) {
  /// Best first: of two sdists of one version the first form is taken.
  private static final List<String> SUFFIXES =
      List.of(".tar.gz", ".tgz", ".tar.bz2", ".tar.xz", ".zip");

  /// Empty if the file is no sdist of the project.
  public static Optional<SdistCandidate> of(DistributionFile file, ProjectName project) {
    return version(file.filename(), project).map(version -> new SdistCandidate(project, version, file));
  }

  /// The version in the name of an sdist's file; empty if it is none of the project.
  ///
  /// Before PEP 625 names and versions could hold dashes, so a file name alone does not tell where
  /// the version starts; the project asked for does.
  public static Optional<Version> version(String fileName, ProjectName project) {
    Optional<String> suffix = suffix(fileName);
    if (suffix.isEmpty()) {
      return Optional.empty();
    }
    String stem = fileName.substring(0, fileName.length() - suffix.get().length());
    for (int dash = stem.indexOf('-'); dash >= 0; dash = stem.indexOf('-', dash + 1)) {
      if (ProjectName.normalise(stem.substring(0, dash)).equals(project.value())) {
        return Version.tryParse(stem.substring(dash + 1));
      }
    }
    return Optional.empty();
  }

  private static Optional<String> suffix(String fileName) {
    return SUFFIXES.stream().filter(fileName::endsWith).findFirst();
  }

  /// How much this form is preferred; 0 is best.
  public int preference() {
    return SUFFIXES.indexOf(suffix(file.filename()).orElseThrow());
  }

  /// A name of which the index chose nothing but the suffix.
  public String plainName() {
    return project.value().replace('-', '_')
        + "-"
        + version
        + suffix(file.filename()).orElseThrow();
  }
}
