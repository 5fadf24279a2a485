package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;
import java.util.TreeMap;
import org.asaman.formats.digest.Digest;

/// Maps each path in an archive to its content hash, its link target or `folder`. The script
/// `archive_oracle.py` prints the same format, so tests can compare asaman's readers with Python's.
final class ArchiveMemberHashCollector implements ArchiveMemberSink {
  final TreeMap<String, String> members = new TreeMap<>();

  @Override
  public void directory(String path) {
    members.put(path, "folder");
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    members.put(path, Digest.of(content.readAllBytes()).hash());
  }

  @Override
  public void symlink(String path, String target) {
    members.put(path, "link " + target);
  }

  @Override
  public void hardLink(String path, String target) {
    members.put(path, "same " + target);
  }
}
