package org.asaman.proof.result;

import java.util.List;
import java.util.Locale;

/// One difference between two archives.
///
/// @param member the path in the archive, with `!/` before a path in a nested archive; empty for
///   the archive itself
/// @param place a stable description of the location in the member, such as `line 12`, `section
///   .text` or `field Requires-Dist`
/// @param left a short printable form of the first archive's value; empty if it has none
/// @param right a short printable form of the second archive's value; empty if it has none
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

  /// Returns a key that identifies where the archives differ, regardless of the differing values.
  public String locationKey() {
    return kind + " " + member + " " + place;
  }
}
