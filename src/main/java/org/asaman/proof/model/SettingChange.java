package org.asaman.proof.model;

import java.util.Locale;

/// An exception or a setting that a change adds or loosens. It is for the reviewer, and fails no
/// run.
///
/// @param subject the package or builder that it is about, or empty
/// @param before the earlier value, or empty
/// @param after today's value, or empty
public record SettingChange(Kind kind, String file, String subject, String before, String after) {
  /// What changed.
  public enum Kind {
    EXCEPTION("new exception"),
    ACCEPTED("newly accepted for"),
    REQUIRE("weaker require"),
    STRICT_OFF("strict turned off"),
    ALL_GROUPS("all-groups turned off"),
    ALL_EXTRAS("all-extras turned off"),
    REPOSITORY_OFF("repository turned off"),
    REPOSITORY("other repository for"),
    REPOSITORY_HOST("new code host"),
    QUORUM("lower quorum"),
    BUILDER("new trusted builder"),
    BUILDER_REMOVED("builder removed"),
    BUILDER_KEY("new key of builder"),
    BUILDER_EVIDENCE("other evidence of builder"),
    BUILDER_PERIOD("longer trust in builder"),
    BUILDER_PROJECTS("more projects for builder"),
    BUILD("new build setting for"),
    OPTION("new option"),
    INDEX("other indexes");

    private final String words;

    Kind(String words) {
      this.words = words;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public String sentence() {
    return (kind.words + " " + subject).strip()
        + (after.isEmpty() ? "" : ": " + after)
        + (before.isEmpty() ? "" : " (was " + before + ")");
  }
}
