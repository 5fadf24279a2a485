package org.asaman.formats.archive;

/// The mode, owner, timestamp and header format of a tar member.
///
/// The IDs and the timestamp are strings, because PAX extended headers can hold arbitrary text.
///
/// @param mtime seconds since 1970, possibly with a fraction
/// @param headerFormat a description for display, such as `gnu` or `v7`. `ustar, pax mtime` means a
///   ustar header plus a PAX header that sets `mtime`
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
