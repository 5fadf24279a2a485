package org.asaman.gate.facts;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;
import java.util.Optional;

/// Describes where a file in a wheel comes from.
///
/// @param source the path of the sdist file that the wheel file is copied or generated from
/// @param explainedBy the name of the rule that allows the file to differ from the sdist, such as
///   `version-file`; empty for an exact copy
public record WheelFileOrigin(
    String path,
    Kind kind,
    Optional<String> source,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("explained-by")
        Optional<String> explainedBy) {
  /// The name of the rule that lets a wheel file match an sdist file at any path, because a build
  /// script may have copied it.
  public static final String COPIED_FILE_RULE = "copied-file";

  public WheelFileOrigin(String path, Kind kind, Optional<String> source) {
    this(path, kind, source, Optional.empty());
  }

  /// The way in which a wheel file derives from the sdist.
  public enum Kind {
    COPIED,
    /// The build generates the file, as with `_version.py`, and the file has the expected content.
    GENERATED,
    /// The file is a native binary, whose content cannot be checked without a build.
    MACHINE_CODE,
    UNEXPLAINED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
