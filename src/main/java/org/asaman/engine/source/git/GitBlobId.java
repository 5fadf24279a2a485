package org.asaman.engine.source.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.asaman.formats.digest.Digest;

/// The name that git gives to content.
public final class GitBlobId {
  private GitBlobId() {}

  /// Whether content has this name, in a repository with SHA-1 or SHA-256.
  public static boolean names(String id, long size, InputStream content) throws IOException {
    return id.equals(of(id, size, content));
  }

  /// The name in a repository that has `likeId`, the id of any of its objects.
  public static String of(String likeId, long size, InputStream content) throws IOException {
    MessageDigest hash = Digest.by(GitObjectFormat.of(likeId).algorithm());
    hash.update(("blob " + size + "\0").getBytes(UTF_8));
    content.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), hash));
    return HexFormat.of().formatHex(hash.digest());
  }
}
