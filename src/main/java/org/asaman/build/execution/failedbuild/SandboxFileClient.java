package org.asaman.build.execution.failedbuild;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.commons.io.function.IOConsumer;
import org.asaman.formats.snapshot.UnixFileStat;
import org.jspecify.annotations.Nullable;

/// Reads the files in a running sandbox, by sending requests to `file_server.py`. A malicious build
/// can impersonate that script, so every response is validated.
final class SandboxFileClient {
  /// The first byte that `file_server.py` writes to stdout. A successful build writes a tar archive
  /// to stdout instead, which never starts with this byte.
  static final int GREETING = 1;

  private static final int END_OF_ANSWER = 0;
  private static final int UNREADABLE = -1;
  private static final int MAX_CHUNK_BYTES = 1 << 16;
  private static final int MAX_NAME_BYTES = 255;

  /// A directory entry consists of the file's mode, size and name, in that order.
  private static final int NAME_OFFSET = Integer.BYTES + Long.BYTES;

  private final OutputStream requests;
  private final DataInputStream answers;

  SandboxFileClient(OutputStream requests, InputStream answers) {
    this.requests = requests;
    this.answers = new DataInputStream(answers);
  }

  BuildFile workingDirectory() {
    return new SandboxFile(this, null, ".".getBytes(US_ASCII), BuildFile.Kind.DIRECTORY, 0);
  }

  /// Sends a request, and passes each chunk of the response to `consumer`. Returns false if the
  /// file is unreadable.
  private boolean request(String operation, String hexPath, long limit, IOConsumer<byte[]> consumer)
      throws IOException {
    requests.write((operation + " " + hexPath + " " + limit + "\n").getBytes(US_ASCII));
    requests.flush();
    try {
      for (int length = answers.readInt(); length != END_OF_ANSWER; length = answers.readInt()) {
        if (length == UNREADABLE) {
          return false;
        }
        requireValid(length > 0 && length <= MAX_CHUNK_BYTES);
        byte[] chunk = new byte[length];
        answers.readFully(chunk);
        consumer.accept(chunk);
      }
      return true;
    } catch (EOFException e) {
      throw new IOException("the sandbox ended too early", e);
    }
  }

  private static void requireValid(boolean condition) throws IOException {
    if (!condition) {
      throw new IOException("the sandbox sent an invalid answer");
    }
  }

  /// @param rawName the name as bytes, because it need not be valid UTF-8
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  private record SandboxFile(
      SandboxFileClient client, @Nullable SandboxFile parent, byte[] rawName, Kind kind, long size)
      implements BuildFile {
    @Override
    public String name() {
      return new String(rawName, UTF_8);
    }

    private String hexPath() {
      HexFormat hex = HexFormat.of();
      return (parent == null ? "" : parent.hexPath() + hex.toHexDigits((byte) '/'))
          + hex.formatHex(rawName);
    }

    @Override
    public Optional<List<BuildFile>> list(int maxEntries) throws IOException {
      List<BuildFile> entries = new ArrayList<>();
      IOConsumer<byte[]> collector =
          chunk -> {
            requireValid(entries.size() < maxEntries);
            entries.add(parseEntry(chunk));
          };
      return client.request("list", hexPath(), maxEntries, collector)
          ? Optional.of(entries)
          : Optional.empty();
    }

    private SandboxFile parseEntry(byte[] chunk) throws IOException {
      requireValid(chunk.length > NAME_OFFSET && chunk.length <= NAME_OFFSET + MAX_NAME_BYTES);
      ByteBuffer fields = ByteBuffer.wrap(chunk);
      int mode = fields.getInt();
      long entrySize = fields.getLong();
      requireValid(entrySize >= 0);
      byte[] entryName = Arrays.copyOfRange(chunk, NAME_OFFSET, chunk.length);
      UnixFileStat stat =
          new UnixFileStat(mode, /* inode= */ 0, entrySize, /* mtime= */ 0, /* ctime= */ 0);
      if (!stat.isRegularFile()) {
        return new SandboxFile(
            client, this, entryName, stat.isDirectory() ? Kind.DIRECTORY : Kind.SPECIAL, 0);
      }
      return new SandboxFile(
          client, this, entryName, stat.isExecutable() ? Kind.EXECUTABLE : Kind.FILE, entrySize);
    }

    @Override
    public boolean copyTo(OutputStream out) throws IOException {
      long[] remainingBytes = {size};
      return client.request(
          "read",
          hexPath(),
          size,
          chunk -> {
            remainingBytes[0] -= chunk.length;
            requireValid(remainingBytes[0] >= 0);
            out.write(chunk);
          });
    }
  }
}
