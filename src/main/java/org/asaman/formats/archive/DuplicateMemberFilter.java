package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import org.asaman.formats.digest.Digest;

/// Lets a source archive hold a file twice, if both copies have the same bytes and mode. Every
/// reader then gets the same files.
///
/// A sink gets only the first copy. Few archives repeat a file, so the bytes are compared in a
/// second reading, with this as its sink.
final class DuplicateMemberFilter implements ArchiveMemberSink {
  private final ArchiveReadContext reading;
  private final Map<String, Long> modes = new HashMap<>();
  private final Map<String, Digest> copies = new HashMap<>();

  DuplicateMemberFilter(ArchiveReadContext reading) {
    this.reading = reading;
  }

  /// Whether this is the first file of its name. If it is not, this consumes its content.
  boolean isFirst(String path, long mode, InputStream content) throws IOException {
    Long firstMode = modes.putIfAbsent(path, mode);
    if (firstMode == null) {
      return true;
    }
    Digest copy = digest(content);
    requireEqual(path, firstMode == mode && copies.computeIfAbsent(path, _ -> copy).equals(copy));
    return false;
  }

  boolean isEmpty() {
    return copies.isEmpty();
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    Digest copy = copies.get(path);
    requireEqual(path, copy == null || copy.equals(digest(content)));
  }

  @Override
  public void symlink(String path, String target) {}

  @Override
  public void hardLink(String path, String existing) {}

  private static Digest digest(InputStream content) throws IOException {
    return Digest.copy(content, OutputStream.nullOutputStream());
  }

  private void requireEqual(String path, boolean equal) {
    reading.refuseIf(!equal, path, "appears more than once, with other bytes or another mode");
  }
}
