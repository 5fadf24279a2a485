package org.asaman.engine.source.sdist;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Reads some text files of a source, and stores nothing.
///
/// @param wanted gets the path of every file
/// @param reader gets the path of each wanted file, and its first MiB
public record SourceTextReader(Predicate<String> wanted, BiConsumer<String, String> reader)
    implements ArchiveMemberSink {
  private static final int LONGEST = 1 << 20;

  public void readArchive(String fileName, Digest content, CacheStore store) {
    SdistReader.give(this, fileName, fileName, content, store);
  }

  public void readFile(String path, Supplier<Path> file) {
    if (wanted.test(path)) {
      try (InputStream in = Files.newInputStream(file.get())) {
        read(path, in);
      } catch (IOException e) {
        throw AsamanException.unreadable(path, e);
      }
    }
  }

  @Override
  public void file(String member, boolean executable, InputStream content) throws IOException {
    String path = member.substring(member.indexOf('/') + 1);
    if (wanted.test(path)) {
      read(path, content);
    }
  }

  private void read(String path, InputStream content) throws IOException {
    reader.accept(path, new String(content.readNBytes(LONGEST), UTF_8));
  }

  @Override
  public void symlink(String path, String target) {}

  @Override
  public void hardLink(String path, String existing) {}
}
