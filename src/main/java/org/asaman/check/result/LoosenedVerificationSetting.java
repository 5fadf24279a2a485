package org.asaman.check.result;

import com.fasterxml.jackson.annotation.JsonValue;
import org.asaman.formats.config.BooleanVerificationSetting;

/// A settings change that weakens verification, such as turning off `strict`. The change is shown
/// to reviewers but never fails a run.
///
/// @param subject the name of the affected package or trusted builder; may be empty
/// @param before the old value; may be empty
/// @param after the new value; may be empty
public record LoosenedVerificationSetting(
    Kind kind, String file, String subject, String before, String after) {
  /// The kind of settings change, with an ID for JSON and a description for text output.
  public record Kind(@JsonValue String id, String description) {
    public static final Kind ALLOW_ENTRY = new Kind("exception", "new `allow` entry");
    public static final Kind ACCEPTED_FINDING = new Kind("accepted", "newly accepted for");
    public static final Kind REQUIRED_LEVEL = new Kind("require", "weaker `require` setting");
    public static final Kind REPOSITORY = new Kind("repository", "changed repository for");
    public static final Kind REPOSITORY_HOST = new Kind("repository-host", "new code host");
    public static final Kind REPOSITORY_HOST_REMOVED =
        new Kind("repository-host-removed", "removed code host");
    public static final Kind REMOVED = new Kind("removed", "removed setting");
    public static final Kind CHANGED = new Kind("changed", "changed setting");
    public static final Kind REMOTE = new Kind("remote", "changed `remote` table");
    public static final Kind QUORUM = new Kind("quorum", "lower quorum");
    public static final Kind BUILDER = new Kind("builder", "new trusted builder");
    public static final Kind BUILDER_REMOVED =
        new Kind("builder-removed", "removed trusted builder");
    public static final Kind BUILDER_KEY = new Kind("builder-key", "new key of builder");
    public static final Kind BUILDER_EVIDENCE =
        new Kind("builder-evidence", "changed `evidence` of builder");
    public static final Kind BUILDER_PERIOD = new Kind("builder-period", "longer trust in builder");
    public static final Kind BUILDER_PROJECTS =
        new Kind("builder-projects", "more projects for builder");
    public static final Kind BUILD_SETTING = new Kind("build", "new build setting for");
    public static final Kind COOLDOWN = new Kind("cooldown", "shorter cooldown");
    public static final Kind OPTION = new Kind("option", "new option");
    public static final Kind INDEX = new Kind("index", "changed indexes");

    public static Kind ofDisabledOption(BooleanVerificationSetting option) {
      return new Kind(option + (option.selectsPackages() ? "" : "-off"), option + " turned off");
    }
  }

  public String describe() {
    return (kind.description + " " + subject).strip()
        + (after.isEmpty() ? "" : ": " + after)
        + (before.isEmpty() ? "" : " (was " + before + ")");
  }
}
