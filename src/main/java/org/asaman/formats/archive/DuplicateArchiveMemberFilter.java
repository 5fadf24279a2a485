package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import org.asaman.formats.digest.Digest;

/// Handles a source archive that contains the same path twice. This is allowed if all copies have
/// the same content and mode, because every tool then extracts the same file. Only the first copy
/// is extracted.
///
/// Duplicates are rare, so the first pass over the archive hashes only the later copies. If there
/// are any, a second pass calls [#file] to compare the first copies with those hashes.
final class DuplicateArchiveMemberFilter implements ArchiveMemberSink {
  private final ArchiveReadContext context;
  private final Map<String, Long> modesByPath = new HashMap<>();
  private final Map<String, Digest> duplicateDigests = new HashMap<>();

  DuplicateArchiveMemberFilter(ArchiveReadContext context) {
    this.context = context;
  }

  /// Returns true the first time that `path` is seen. For a duplicate, reads `content` and records
  /// its hash. Throws if the copies have different modes, or if two recorded hashes differ.
  boolean isFirstOccurrence(String path, long mode, InputStream content) throws IOException {
    Long firstMode = modesByPath.putIfAbsent(path, mode);
    if (firstMode == null) {
      return true;
    }
    Digest duplicateDigest = digest(content);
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
    requireEqual(path, duplicateDigest == null || duplicateDigest.equals(digest(content)));
  }

  @Override
  public void symlink(String path, String target) {}

  @Override
  public void hardLink(String path, String target) {}

  private static Digest digest(InputStream content) throws IOException {
    return Digest.copyAndHash(content, OutputStream.nullOutputStream());
  }

  private void requireEqual(String path, boolean equal) {
    context.rejectIf(!equal, path, "appears more than once, with other bytes or another mode");
  }
}
