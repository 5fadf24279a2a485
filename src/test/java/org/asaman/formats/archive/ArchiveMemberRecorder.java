package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Records each archive member as a line of text, such as `path = content` or `link -> target`.
final class ArchiveMemberRecorder implements ArchiveMemberSink {
  private final List<String> lines = new ArrayList<>();

  static List<String> read(Path archive) {
    ArchiveMemberRecorder sink = new ArchiveMemberRecorder();
    SourceArchiveReader.read(archive, ArchiveLimits.DEFAULT, sink);
    return sink.lines;
  }

  @Override
  public void directory(String path) {
    lines.add(path + "/");
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    String text = new String(content.readAllBytes(), StandardCharsets.UTF_8);
    lines.add(path + (executable ? "*" : "") + " = " + text);
  }

  @Override
  public void symlink(String path, String target) {
    lines.add(path + " -> " + target);
  }

  @Override
  public void hardLink(String path, String target) {
    lines.add(path + " == " + target);
  }
}
