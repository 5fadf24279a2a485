package org.asaman.sync.verifiedfile;

import java.util.Set;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;

/// A release as a [VerifiedFile] lists it: its [CheckComment] and the hashes of its wheels.
public record ListedRelease(CheckComment comment, Set<Hash> wheels) {
  public Release release() {
    return comment.release();
  }
}
