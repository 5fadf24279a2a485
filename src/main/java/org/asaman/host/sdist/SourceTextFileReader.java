package org.asaman.host.sdist;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.cache.DiskCacheStore;

/// Reads selected text files of a source package without caching them.
///
/// @param pathFilter is called for every file, and selects the ones to read
/// @param consumer receives the path and the first MiB of each selected file
public record SourceTextFileReader(
    Predicate<String> pathFilter, BiConsumer<String, String> consumer)
    implements ArchiveMemberSink {
  private static final int MAX_FILE_BYTES = 1 << 20;

  public void readArchive(String fileName, Digest content, DiskCacheStore store) {
    SdistReader.visitMembers(this, fileName, content, store);
  }

  public void readFile(String path, Supplier<Path> file) {
    if (pathFilter.test(path)) {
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
    if (pathFilter.test(path)) {
      read(path, content);
    }
  }

  private void read(String path, InputStream content) throws IOException {
    consumer.accept(path, new String(content.readNBytes(MAX_FILE_BYTES), UTF_8));
  }
}
