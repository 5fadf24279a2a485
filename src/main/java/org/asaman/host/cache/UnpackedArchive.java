package org.asaman.host.cache;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.input.TeeInputStream;
import org.apache.commons.io.output.ProxyOutputStream;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.BulkReadInputStream;
import org.asaman.formats.archive.TarMemberMetadata;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.problem.ExceptionTranslator;

/// A source archive that has been validated, decompressed and hashed, so that many checks can read
/// it at little cost. The content of its files lies in one temporary file. Get one from
/// [UnpackedArchives].
public final class UnpackedArchive implements AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 16;

  /// A regular file, and the position of its content.
  private record File(long offset, FileContentFingerprint fingerprint) {}

  /// One call of a sink.
  private interface Event {
    void replay(ArchiveMemberSink sink, SeekableByteChannel content) throws IOException;
  }

  private final Path contentFile;
  private final List<Event> events = new ArrayList<>();
  private final Map<String, File> files = new HashMap<>();
  private final AtomicInteger users = new AtomicInteger(1);
  private long size;

  /// @param reader passes the archive's members to the sink that it gets
  UnpackedArchive(Path contentFile, Consumer<ArchiveMemberSink> reader, DiskCacheStore store) {
    this.contentFile = contentFile;
    try (OutputStream out =
        new BufferedOutputStream(Files.newOutputStream(contentFile), BUFFER_BYTES)) {
      reader.accept(
          new Recorder(
              new ProxyOutputStream(out) {
                @Override
                protected void handleIOException(IOException e) {
                  // A full disk is no fault of the archive.
                  throw store.ioError(e);
                }
              }));
    } catch (IOException e) {
      close();
      throw store.ioError(e);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private final class Recorder implements ArchiveMemberSink {
    private final FileContentFingerprint.Hasher hasher = new FileContentFingerprint.Hasher();
    private final OutputStream out;

    Recorder(OutputStream out) {
      this.out = out;
    }

    @Override
    public void file(String path, boolean executable, InputStream in) throws IOException {
      File file = new File(size, hasher.computeFingerprint(new TeeInputStream(in, out)));
      size += file.fingerprint().size();
      files.put(path, file);
      events.add((sink, content) -> sink.file(path, executable, new Range(content, file)));
    }

    @Override
    public void directory(String path) {
      events.add((sink, _) -> sink.directory(path));
    }

    @Override
    public void symlink(String path, String target) {
      events.add((sink, _) -> sink.symlink(path, target));
    }

    @Override
    public void hardLink(String path, String target) {
      events.add((sink, _) -> sink.hardLink(path, target));
    }

    @Override
    public void tarMetadata(String path, TarMemberMetadata metadata) {
      events.add((sink, _) -> sink.tarMetadata(path, metadata));
    }

    @Override
    public void zipMetadata(ZipMember member) {
      events.add((sink, _) -> sink.zipMetadata(member));
    }
  }

  /// The content of one file, which costs nothing until it is read.
  private static class Range extends BulkReadInputStream {
    private final SeekableByteChannel content;
    private final long end;
    private long position;

    Range(SeekableByteChannel content, File file) {
      this.content = content;
      this.position = file.offset();
      this.end = position + file.fingerprint().size();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int count = (int) Math.min(Math.min(length, BUFFER_BYTES), end - position);
      if (count > 0) {
        IOUtils.readFully(content.position(position), ByteBuffer.wrap(bytes, offset, count));
        position += count;
      }
      return count == 0 && length > 0 ? -1 : count;
    }
  }

  /// Passes each member to `sink`, in the order of the archive.
  public void visit(ArchiveMemberSink sink) throws IOException {
    try (SeekableByteChannel content = Files.newByteChannel(contentFile)) {
      for (Event event : events) {
        event.replay(sink, content);
      }
    }
  }

  /// Returns the hashes of a regular file, by its path in the archive.
  public FileContentFingerprint fingerprint(String path) {
    return Objects.requireNonNull(files.get(path), path).fingerprint();
  }

  /// Opens a regular file, by its path in the archive.
  public InputStream open(String path) throws IOException {
    File file = Objects.requireNonNull(files.get(path), path);
    SeekableByteChannel content = Files.newByteChannel(contentFile);
    return new Range(content, file) {
      @Override
      public void close() throws IOException {
        content.close();
      }
    };
  }

  /// Returns what the archive counts towards a limit. A member counts 4 KiB, for the memory that it
  /// takes.
  long weight() {
    return size + events.size() * 4096L;
  }

  UnpackedArchive share() {
    users.incrementAndGet();
    return this;
  }

  /// Deletes the temporary file once the last user is done.
  @Override
  public void close() {
    if (users.decrementAndGet() == 0) {
      ExceptionTranslator.runQuietly(() -> Files.deleteIfExists(contentFile));
    }
  }
}
