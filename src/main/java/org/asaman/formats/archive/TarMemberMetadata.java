package org.asaman.formats.archive;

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
}
