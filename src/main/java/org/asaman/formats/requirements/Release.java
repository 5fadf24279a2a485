package org.asaman.formats.requirements;

import java.util.Comparator;
import java.util.Optional;

/// One version of a project, written `NAME==VERSION`.
public record Release(ProjectName name, Version version) implements Comparable<Release> {
  private static final Comparator<Release> ORDER =
      Comparator.comparing(Release::name).thenComparing(Release::version);

  /// Parses `NAME==VERSION`.
  public static Release parse(String text) {
    String[] parts = text.split("==", 2);
    if (parts.length != 2) {
      throw new IllegalArgumentException("'" + text + "' is not NAME==VERSION, such as idna==3.7");
    }
    return new Release(ProjectName.of(parts[0]), Version.parse(parts[1]));
  }

  /// Returns true if `text` is this release's `name-version` after normalization, such as `a_b-1.0`
  /// for `A.B==1.0`.
  public boolean hasNameAndVersion(String text) {
    int dash = text.lastIndexOf('-');
    return dash > 0
        && hasName(text.substring(0, dash))
        && Version.tryParse(text.substring(dash + 1)).equals(Optional.of(version));
  }

  /// Returns true if `projectName` equals this release's name after normalization.
  public boolean hasName(String projectName) {
    return ProjectName.normalize(projectName).equals(name.value());
  }

  /// Returns true if this release equals `source`, or only adds a local version label. For example,
  /// building the sdist of `1.0` may produce `1.0+cpu`.
  public boolean isBuildOf(Release source) {
    return equals(source) || withoutLocal().equals(source);
  }

  public Release withoutLocal() {
    return new Release(name, version.withoutLocal());
  }

  /// Returns `NAME VERSION`, the form used in messages and tables.
  public String displayName() {
    return name + " " + version;
  }

  @Override
  public int compareTo(Release other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return name + "==" + version;
  }
}
