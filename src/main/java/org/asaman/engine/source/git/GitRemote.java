package org.asaman.engine.source.git;

import java.util.Locale;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Where a repository is.
///
/// @param address a URL or an absolute path
/// @param fromUser whether the user named it. Only then may git ask its credential helpers, since a
///   package could name a private repository to have its lines printed.
public record GitRemote(String address, boolean fromUser) {
  public static GitRemote fromUser(String address) {
    return new GitRemote(address, /* fromUser= */ true);
  }

  /// A repository that a package names, for example in its metadata.
  public static GitRemote fromPackage(String address) {
    return new GitRemote(address, /* fromUser= */ false);
  }

  /// Code hosts ignore case, and a final `.git`.
  public String identity() {
    String plain = toString();
    return plain.startsWith("https://")
        ? plain.toLowerCase(Locale.ROOT).replaceFirst("(\\.git)?/?$", "")
        : plain;
  }

  /// Without credentials.
  @Override
  public String toString() {
    return withoutCredentials(address);
  }

  public static String withoutCredentials(String address) {
    return address.replaceFirst("://[^/]*@", "://");
  }

  /// Unlike a failed fetch, this will happen again.
  AsamanException overLimit(String what) {
    return AsamanException.badArchive(toString(), "", what);
  }

  public boolean isOverLimit(Problem problem) {
    return problem instanceof Problem.BadArchive limit && limit.archive().equals(toString());
  }
}
