package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;
import java.util.TreeMap;
import org.asaman.formats.digest.Digest;

/// What an archive holds, by path, in the words of `archive_oracle.py`.
final class Members implements ArchiveMemberSink {
  final TreeMap<String, String> found = new TreeMap<>();

  @Override
  public void directory(String path) {
    found.put(path, "folder");
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    found.put(path, Digest.of(content.readAllBytes()).hash());
  }

  @Override
  public void symlink(String path, String target) {
    found.put(path, "link " + target);
  }

  @Override
  public void hardLink(String path, String existing) {
    found.put(path, "same " + existing);
  }
}
