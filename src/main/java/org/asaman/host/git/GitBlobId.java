package org.asaman.host.git;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.asaman.formats.digest.Digest;

/// Computes git blob ids, like `git hash-object`.
public final class GitBlobId {
  private GitBlobId() {}

  /// Returns true if `content` hashes to the blob id `id`, which may be SHA-1 or SHA-256.
  public static boolean matches(String id, byte[] content) throws IOException {
    return id.equals(compute(id, content.length, new ByteArrayInputStream(content)));
  }

  public static boolean matches(String id, Path file) throws IOException {
    try (InputStream content = Files.newInputStream(file)) {
      return id.equals(compute(id, Files.size(file), content));
    }
  }

  /// Converts CRLF to LF, as git does before it hashes a text file that was checked out on Windows.
  public static byte[] withLfEndings(byte[] content) {
    return new String(content, ISO_8859_1).replace("\r\n", "\n").getBytes(ISO_8859_1);
  }

  /// Returns the blob id of `content`.
  ///
  /// @param sampleId any object id from the same repository; its length selects SHA-1 or SHA-256
  public static String compute(String sampleId, long size, InputStream content) throws IOException {
    MessageDigest digest =
        Digest.newMessageDigest(GitObjectFormat.fromObjectId(sampleId).algorithm());
    digest.update(("blob " + size + "\0").getBytes(UTF_8));
    content.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    return HexFormat.of().formatHex(digest.digest());
  }
}
