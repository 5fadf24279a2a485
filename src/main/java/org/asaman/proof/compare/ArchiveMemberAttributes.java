package org.asaman.proof.compare;

import org.asaman.formats.digest.Digest;

/// One member of an archive, with all that its headers say of it in words that can be held against
/// another's.
///
/// @param digest of the content; of a link, of its target
/// @param flags what the headers carry that no reader needs
/// @param compression how the content is packed, empty in a tar archive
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
