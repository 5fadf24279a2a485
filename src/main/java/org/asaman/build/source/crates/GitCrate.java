package org.asaman.build.source.crates;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.git.GitRemote;
import org.asaman.host.pins.RegistryCrate;

/// A Rust crate that a `Cargo.lock` pins to a git commit.
///
/// @param url the repository URL exactly as written in the manifest
/// @param reference a selector such as `branch=main`, or empty for the default branch
record GitCrate(
    String name, String version, String url, String reference, String commit, GitRemote remote) {
  private static final Pattern SOURCE_PATTERN =
      Pattern.compile("git\\+([^?#]+)(?:\\?((?:branch|tag|rev)=[^#&]+))?#([0-9a-f]{40})");

  /// Parses a `git+URL#COMMIT` source from a `Cargo.lock`. A malicious package could name any URL,
  /// so only well-known hosts such as GitHub are allowed. They are contacted without credentials.
  static GitCrate parse(String name, String version, String source) {
    Matcher matcher = SOURCE_PATTERN.matcher(source);
    if (!matcher.matches() || !RegistryCrate.NAME_PATTERN.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the crate " + name + " is not locked to a full git commit hash");
    }
    Optional<String> repositoryUrl =
        new GitHostAllowlist(List.of()).toRepositoryUrl(matcher.group(1));
    if (repositoryUrl.isEmpty()) {
      String url =
          DisplayTextSanitizer.truncate(GitRemote.withoutCredentials(matcher.group(1)), 200);
      throw new IllegalArgumentException(
          "the crate %s is not on a known git host, such as GitHub: %s".formatted(name, url));
    }
    return new GitCrate(
        name,
        version,
        matcher.group(1),
        URLDecoder.decode(Objects.requireNonNullElse(matcher.group(2), ""), StandardCharsets.UTF_8),
        matcher.group(3),
        GitRemote.fromPackage(repositoryUrl.get()));
  }
}
