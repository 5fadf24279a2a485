package org.asaman.proof.compare;

import org.asaman.formats.digest.Digest;

/// One member of an archive, with all that its headers say of it in words that can be held against
/// another's.
///
/// @param digest of the content; of a link, of its target
/// @param flags what the headers carry that no reader needs
/// @param packing how the content is packed, empty in a tar archive
record ArchiveMemberAttributes(
    Type type,
    Digest digest,
    boolean executable,
    String target,
    String time,
    String mode,
    String owner,
    String flags,
    String packing) {

  enum Type {
    FILE,
    FOLDER,
    LINK
  }

  boolean folder() {
    return type == Type.FOLDER;
  }

  boolean sameAs(ArchiveMemberAttributes other) {
    return type == other.type && digest.equals(other.digest) && executable == other.executable;
  }

  String words() {
    return switch (type) {
      case FILE -> "a file of " + digest.size() + " bytes";
      case FOLDER -> "a folder";
      case LINK -> "a link to " + target;
    };
  }
}
