package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;
import java.util.TreeMap;
import org.asaman.formats.digest.Digest;

/// Collects a description of each archive member by path, in the output format of
/// `archive_oracle.py`.
final class MemberListingSink implements ArchiveMemberSink {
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
