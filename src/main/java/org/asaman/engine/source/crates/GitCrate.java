package org.asaman.engine.source.crates;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.source.git.GitHostAllowlist;
import org.asaman.engine.source.git.GitRemote;

/// A crate that a `Cargo.lock` pins to a commit.
///
/// @param url as the manifest spells it
/// @param reference such as `branch=main`; empty for the default branch
record GitCrate(String name, String url, String reference, String commit, GitRemote remote) {
  private static final Pattern SOURCE =
      Pattern.compile("git\\+([^?#]+)(?:\\?((?:branch|tag|rev)=[^#&]+))?#([0-9a-f]{40})");

  /// A package may name any address, so only known code hosts are asked, and without a login.
  static GitCrate of(String name, String source) {
    Matcher parts = SOURCE.matcher(source);
    if (!parts.matches() || !Crate.NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("the crate " + name + " is not pinned to a whole commit");
    }
    String address =
        new GitHostAllowlist(List.of())
            .toRepositoryUrl(parts.group(1))
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "the crate "
                        + name
                        + " comes from a git repository that is not on a known code host"));
    return new GitCrate(
        name,
        parts.group(1),
        URLDecoder.decode(Objects.requireNonNullElse(parts.group(2), ""), StandardCharsets.UTF_8),
        parts.group(3),
        GitRemote.fromPackage(address));
  }
}
