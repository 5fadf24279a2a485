package org.asaman.check.compare.diff;

import org.asaman.formats.digest.Digest;

/// The attributes of one file, directory or link in a zip or tar archive.
///
/// @param digest the hash of the content, or of the target path for a link
/// @param flags a description of the header's encoding, such as `UTF-8 flag`
/// @param compression a description such as `deflated, 120 bytes`; empty in a tar archive
record ArchiveMemberAttributes(
    MemberType type,
    Digest digest,
    boolean executable,
    String linkTarget,
    String modifiedTime,
    String mode,
    String owner,
    String flags,
    String compression) {

  enum MemberType {
    FILE,
    FOLDER,
    LINK
  }

  boolean isDirectory() {
    return type == MemberType.FOLDER;
  }

  boolean isEquivalentTo(ArchiveMemberAttributes other) {
    // The header flags and the compression do not affect the extracted file.
    return type == other.type && digest.equals(other.digest) && executable == other.executable;
  }

  String describe() {
    return switch (type) {
      case FILE -> "a file of " + digest.size() + " bytes";
      case FOLDER -> "a folder";
      case LINK -> "a link to " + linkTarget;
    };
  }
}
