package org.asaman.sync.plan;

import org.asaman.build.lock.file.OwnProjectPins;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.sync.read.SyncRequest;

/// What this machine remembers about a project's wheels. Without these marks, a sync repeats the
/// work and reaches the same verdict.
///
/// A mark covers a wheel together with its source, settings and build tools. So a wheel from one
/// branch does not count for another branch that has, say, no patch.
public record WheelMarks(SyncRequest request, DiskCacheStore store) {
  /// Marks that a build on this machine gave this hash.
  public void markBuilt(PlannedWheel planned, Hash wheel) {
    mark(key("built", describe(planned, wheel)));
  }

  public boolean wasBuilt(PlannedWheel planned) {
    return store
        .findValue(key("built", describe(planned, planned.chosenWheel().hash())))
        .isPresent();
  }

  /// Marks that the wheel has passed the gate here, or was on the project's default branch.
  public void markTrusted(PlannedWheel planned) {
    mark(trustKey(describe(planned, planned.chosenWheel().hash())));
  }

  public boolean isTrusted(PlannedWheel planned) {
    return store.findValue(trustKey(describe(planned, planned.chosenWheel().hash()))).isPresent();
  }

  public void markTrusted(OwnProjectPins pins) {
    mark(trustKey(pins.listHashes().toString()));
  }

  public boolean isTrusted(OwnProjectPins pins) {
    return store.findValue(trustKey(pins.listHashes().toString())).isPresent();
  }

  /// Another project has other accepted findings, and anybody may own its default branch.
  private Digest trustKey(String subject) {
    return key("trusted by " + PathCanonicalizer.resolveParent(request.input()), subject);
  }

  private String describe(PlannedWheel planned, Hash wheel) {
    Release release = planned.lockedRelease();
    return release
        + " "
        + wheel
        + planned.entry().map(_ -> " " + planned.target().seal(release, wheel, request)).orElse("");
  }

  private static Digest key(String kind, String subject) {
    return Digest.ofLines("wheel mark 1", kind, subject);
  }

  private void mark(Digest key) {
    store.putValue(key, key);
  }
}
