package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import org.asaman.formats.digest.Digest;

/// Handles a source archive that contains the same path twice. This is allowed if all copies have
/// the same content and mode, because every tool then extracts the same file. Only the first copy
/// is extracted.
///
/// To save time, a file is hashed only when its path repeats. An archive with duplicates must
/// therefore be read a second time, to hash the first copies too.
final class DuplicateArchiveMemberFilter implements ArchiveMemberSink {
  private final ArchiveValidationRules rules;
  private final Map<String, Long> modesByPath = new HashMap<>();
  private final Map<String, Digest> duplicateDigests = new HashMap<>();

  DuplicateArchiveMemberFilter(ArchiveValidationRules rules) {
    this.rules = rules;
  }

  /// Returns true if this is the first archive member with this path.
  ///
  /// All members with the same path must have the same mode and content, and this method throws if
  /// it sees a difference. The first member's content is checked later, in [#file].
  boolean isFirstOccurrence(String path, long mode, InputStream content) throws IOException {
    Long firstMode = modesByPath.putIfAbsent(path, mode);
    if (firstMode == null) {
      return true;
    }
    Digest duplicateDigest = Digest.ofStream(content);
    requireEqual(
        path,
        firstMode == mode
            && duplicateDigests
                .computeIfAbsent(path, _ -> duplicateDigest)
                .equals(duplicateDigest));
    return false;
  }

  boolean hasNoDuplicates() {
    return duplicateDigests.isEmpty();
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    Digest duplicateDigest = duplicateDigests.get(path);
    requireEqual(path, duplicateDigest == null || duplicateDigest.equals(Digest.ofStream(content)));
  }

  private void requireEqual(String path, boolean equal) {
    rules.rejectIf(!equal, path, "appears more than once, with other bytes or another mode");
  }
}
