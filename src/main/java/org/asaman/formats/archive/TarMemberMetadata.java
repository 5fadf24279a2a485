package org.asaman.formats.archive;

/// The mode, owner, timestamp and header format of a tar member, as stored in its headers.
///
/// The IDs and the timestamp are strings, because PAX records can hold arbitrary text.
///
/// @param mtime seconds since 1970, which may have a fraction in a PAX record
/// @param headerFormat `ustar`, `gnu` or `v7`, followed by any extended headers, as in `ustar, pax
///   mtime path`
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
