package org.asaman.formats.archive;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The mode, owner, timestamp and header format of a tar member.
///
/// `uid`, `gid` and `mtime` are strings, because a PAX extended header can set them to arbitrary
/// text.
///
/// @param mtime seconds since 1970, possibly with a fraction
/// @param headerFormat the tar format for display, such as `gnu` or `ustar`, followed by the names
///   of any PAX fields
public record TarMemberMetadata(
    long mode,
    String uid,
    String gid,
    String userName,
    String groupName,
    String mtime,
    String headerFormat) {
  public static final TarMemberMetadata EMPTY = new TarMemberMetadata(0, "", "", "", "", "", "");

  private static final Pattern TIME_PATTERN = Pattern.compile("(\\d{1,11})(?:\\.(\\d{0,9}).*)?");

  /// Returns `mtime` as a time, or empty if it is not a number or is before 1970.
  public Optional<Instant> modifiedTime() {
    Matcher matcher = TIME_PATTERN.matcher(mtime);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    String fraction = Objects.requireNonNullElse(matcher.group(2), "");
    return Optional.of(
        Instant.ofEpochSecond(
            Long.parseLong(matcher.group(1)),
            Long.parseLong(fraction + "0".repeat(9 - fraction.length()))));
  }
}
