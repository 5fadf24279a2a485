package org.asaman.sync.verifiedfile;

import java.util.Set;
/// A release in a verified file, with the hashes of its wheels.
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;

public record ListedRelease(ReleaseNote note, Set<Hash> wheels) {
  public Release release() {
    return note.release();
  }
}
