package org.asaman.host.git;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Decides which repository URLs from package metadata and `.gitmodules` may be fetched.
///
/// @param extraHosts the hosts that the user allows in addition to the defaults, as `name` or
///   `name:port`
/// @param allowParentServer if true, a submodule on the same server as its parent repository is
///   allowed too, and may use protocols such as SSH
public record GitHostAllowlist(Collection<String> extraHosts, boolean allowParentServer) {
  public GitHostAllowlist(Collection<String> extraHosts) {
    this(extraHosts, /* allowParentServer= */ false);
  }

  /// Returns an allowlist for git submodules. A submodule may be on a well-known host such as
  /// GitHub, or on the same server as its parent repository.
  public static GitHostAllowlist includingParentServer() {
    return new GitHostAllowlist(List.of(), /* allowParentServer= */ true);
  }

  /// Hosts on which a repository's path is always `owner/name`. Other hosts may have nested groups.
  private static final Set<String> OWNER_AND_NAME_HOSTS =
      Set.of("github.com", "codeberg.org", "bitbucket.org", "git.sr.ht", "opendev.org");

  private static final Set<String> NESTED_GROUP_HOSTS =
      Set.of("gitlab.com", "salsa.debian.org", "gitlab.gnome.org", "gitlab.freedesktop.org");
  private static final Set<String> RESERVED_OWNER_NAMES =
      Set.of("sponsors", "orgs", "users", "groups");
  private static final Set<String> WEB_PAGE_SEGMENTS =
      Set.of("-", "tree", "blob", "src", "issues", "releases", "tags", "wiki", "wikis", "archive");
  private static final Pattern URL_PATTERN =
      Pattern.compile(
          "(?:(?:git\\+)?(?:https?://|git://|ssh://git@)(?:www\\.)?([\\w.-]+(?::\\d+)?)/|git@([\\w.-]+):)([^?#\\s]*)(?:[?#]\\S*)?");
  private static final Pattern SERVER_PATTERN =
      Pattern.compile(
          "(?:(?:https?|ssh|git|file)://(?:\\w[^/@]*@)?|\\w+@)([\\w.-]*(?::\\d+)?)(?:/|:(?![^/]*@))");
  private static final Pattern SEGMENT_PATTERN = Pattern.compile("\\.?[\\w~][\\w.~-]*");

  /// Returns the hosts that are allowed without any setting.
  static List<String> defaultHosts() {
    return Stream.concat(OWNER_AND_NAME_HOSTS.stream(), NESTED_GROUP_HOSTS.stream()).toList();
  }

  /// Converts a clone URL, or a link to a page such as `owner/name/issues`, to the repository's
  /// HTTPS URL. Returns empty if the host is not allowed or the URL names no repository.
  public Optional<String> toRepositoryUrl(String url) {
    Matcher matcher = URL_PATTERN.matcher(url.strip());
    if (url.length() > 1000 || !matcher.matches()) {
      return Optional.empty();
    }
    String host =
        Objects.requireNonNullElse(matcher.group(1), matcher.group(2)).toLowerCase(Locale.ROOT);
    boolean isDefaultHost = defaultHosts().contains(host);
    if (!isDefaultHost && extraHosts.stream().noneMatch(host::equalsIgnoreCase)) {
      return Optional.empty();
    }
    List<String> segments = new ArrayList<>();
    for (String segment : matcher.group(3).split("/", -1)) {
      if (segment.isEmpty()
          || (segments.size() >= 2
              && (OWNER_AND_NAME_HOSTS.contains(host) || WEB_PAGE_SEGMENTS.contains(segment)))) {
        break;
      }
      segments.add(segment);
    }
    if (segments.size() < (isDefaultHost ? 2 : 1)
        || (isDefaultHost && RESERVED_OWNER_NAMES.contains(segments.getFirst()))
        || !segments.stream().allMatch(SEGMENT_PATTERN.asMatchPredicate())) {
      return Optional.empty();
    }
    String repositoryUrl = "https://" + host + "/" + String.join("/", segments);
    return Optional.of(isDefaultHost ? repositoryUrl.replaceFirst("\\.git$", "") : repositoryUrl);
  }

  /// Resolves a submodule's `url`, which may be relative to its parent's URL. Returns empty if the
  /// result is invalid or not allowed.
  Optional<GitRemote> resolveSubmodule(GitRemote parent, String url) {
    Matcher parentServer = SERVER_PATTERN.matcher(parent.url());
    try {
      if (allowParentServer && parentServer.lookingAt()) {
        if (url.startsWith("../") || url.startsWith("./")) {
          String path =
              URI.create("/" + parent.url().substring(parentServer.end()) + "/")
                  .resolve(url)
                  .getRawPath();
          return Optional.of(GitRemote.fromUser(parentServer.group() + path.substring(1)));
        }
        Matcher submoduleServer = SERVER_PATTERN.matcher(url);
        if (submoduleServer.lookingAt()
            && !parentServer.group(1).isEmpty()
            && submoduleServer.group(1).equals(parentServer.group(1))) {
          return Optional.of(GitRemote.fromUser(url));
        }
      }
      Optional<String> absoluteUrl =
          url.startsWith("../") || url.startsWith("./")
              ? toRepositoryUrl(parent.toString())
                  .map(base -> URI.create(base + "/").resolve(url).toString())
              : Optional.of(url);
      return absoluteUrl
          .flatMap(this::toRepositoryUrl)
          .map(repositoryUrl -> new GitRemote(repositoryUrl, parent.fromUser()));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
