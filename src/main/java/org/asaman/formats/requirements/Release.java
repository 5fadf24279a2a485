package org.asaman.formats.requirements;

import java.util.Comparator;

/// One version of a project, written `NAME==VERSION`.
public record Release(ProjectName name, Version version) implements Comparable<Release> {
  private static final Comparator<Release> ORDER =
      Comparator.comparing(Release::name).thenComparing(Release::version);

  /// Reads what [#toString] gives.
  public static Release parse(String text) {
    String[] parts = text.split("==", 2);
    if (parts.length != 2) {
      throw new IllegalArgumentException("'" + text + "' is not NAME==VERSION");
    }
    return new Release(ProjectName.of(parts[0]), Version.parse(parts[1]));
  }

  /// Whether a name, however it is spelled, is that of this release's project.
  public boolean hasName(String spelling) {
    return ProjectName.normalise(spelling).equals(name.value());
  }

  /// Whether a build of that source may be this release: it may add a local label, as in `1.0+cpu`.
  public boolean isBuildOf(Release source) {
    return equals(source) || withoutLocal().equals(source);
  }

  public Release withoutLocal() {
    return new Release(name, version.withoutLocal());
  }

  /// As messages and rows name it: `NAME VERSION`.
  public String subject() {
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
