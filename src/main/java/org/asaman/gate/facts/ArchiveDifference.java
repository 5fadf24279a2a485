package org.asaman.gate.facts;

import java.util.List;
import java.util.Locale;

/// One difference between two archives.
///
/// @param member the path of the differing file, such as `a.py` or `inner.zip!/a.py`; empty for the
///   archive itself
/// @param place the location in the file, such as `line 12` or `section .text`; stable across runs
/// @param left the first archive's value, shortened for display; empty if absent
/// @param right the second archive's value, shortened for display; empty if absent
/// @param lines optional details, as a unified diff or the output of an external tool
public record ArchiveDifference(
    String member, Kind kind, String place, String left, String right, List<String> lines) {

  public enum Kind {
    /// A difference in the archive's metadata: member order, timestamps, file modes, flags or
    /// compression.
    ARCHIVE,
    /// A member that exists in only one archive, or has a different file type in each.
    MEMBER,
    RECORD,
    METADATA,
    WHEEL,
    TEXT,
    ELF,
    JSON,
    BINARY;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Returns a key for removing duplicate differences, made of the kind, file and location, such as
  /// `text a.py line 12`.
  public String locationKey() {
    return kind + " " + member + " " + place;
  }
}
