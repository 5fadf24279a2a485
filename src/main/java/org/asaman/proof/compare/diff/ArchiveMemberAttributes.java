package org.asaman.proof.compare.diff;

import org.asaman.formats.digest.Digest;

/// The content hash and header fields of one archive member. The header fields are formatted as
/// text for comparison and display.
///
/// @param digest the hash of the content, or of the target path for a link
/// @param flags the zip flags or the tar header format, which do not affect the extracted file
/// @param compression the compression method and compressed size; empty for a tar member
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
