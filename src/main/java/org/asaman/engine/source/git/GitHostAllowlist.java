package org.asaman.engine.source.git;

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

/// Decides which addresses from packages and submodules are followed.
///
/// @param added the user's hosts, each as `name` or `name:port`
/// @param besideParent whether a submodule on its parent's server is fetched in the same way, such
///   as with ssh
public record GitHostAllowlist(Collection<String> added, boolean besideParent) {
  public GitHostAllowlist(Collection<String> added) {
    this(added, /* besideParent= */ false);
  }

  /// The default hosts and, for a submodule, the server of its parent repository.
  public static GitHostAllowlist includingParentServer() {
    return new GitHostAllowlist(List.of(), /* besideParent= */ true);
  }

  /// A repository is always `owner/name` on these. Others may have nested groups.
  private static final Set<String> FLAT =
      Set.of("github.com", "codeberg.org", "bitbucket.org", "git.sr.ht", "opendev.org");

  private static final Set<String> NESTED =
      Set.of("gitlab.com", "salsa.debian.org", "gitlab.gnome.org", "gitlab.freedesktop.org");
  private static final Set<String> NO_OWNERS = Set.of("sponsors", "orgs", "users", "groups");
  private static final Set<String> PAGES =
      Set.of("-", "tree", "blob", "src", "issues", "releases", "tags", "wiki", "wikis", "archive");
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?:(?:git\\+)?(?:https?://|git://|ssh://git@)(?:www\\.)?([\\w.-]+(?::\\d+)?)/|git@([\\w.-]+):)([^?#\\s]*)(?:[?#]\\S*)?");
  private static final Pattern SERVER =
      Pattern.compile(
          "(?:(?:https?|ssh|git|file)://(?:\\w[^/@]*@)?|\\w+@)([\\w.-]*(?::\\d+)?)(?:/|:(?![^/]*@))");
  private static final Pattern NAME = Pattern.compile("\\.?[\\w~][\\w.~-]*");

  /// The https address of the repository that a link leads into, if its host is known.
  public Optional<String> repository(String link) {
    Matcher parts = ADDRESS.matcher(link.strip());
    if (link.length() > 1000 || !parts.matches()) {
      return Optional.empty();
    }
    String host =
        Objects.requireNonNullElse(parts.group(1), parts.group(2)).toLowerCase(Locale.ROOT);
    boolean builtIn = FLAT.contains(host) || NESTED.contains(host);
    if (!builtIn && added.stream().noneMatch(host::equalsIgnoreCase)) {
      return Optional.empty();
    }
    List<String> path = new ArrayList<>();
    for (String name : parts.group(3).split("/", -1)) {
      if (name.isEmpty() || (path.size() >= 2 && (FLAT.contains(host) || PAGES.contains(name)))) {
        break;
      }
      path.add(name);
    }
    if (path.size() < (builtIn ? 2 : 1)
        || (builtIn && NO_OWNERS.contains(path.getFirst()))
        || !path.stream().allMatch(NAME.asMatchPredicate())) {
      return Optional.empty();
    }
    String address = "https://" + host + "/" + String.join("/", path);
    return Optional.of(builtIn ? address.replaceFirst("\\.git$", "") : address);
  }

  /// The same for the `url` of a submodule, which may be relative to its parent's address.
  Optional<GitRemote> submodule(GitRemote parent, String url) {
    Matcher server = SERVER.matcher(parent.address());
    try {
      if (besideParent && server.lookingAt()) {
        if (url.startsWith("../") || url.startsWith("./")) {
          String path =
              URI.create("/" + parent.address().substring(server.end()) + "/")
                  .resolve(url)
                  .getRawPath();
          return Optional.of(GitRemote.fromUser(server.group() + path.substring(1)));
        }
        Matcher other = SERVER.matcher(url);
        if (other.lookingAt()
            && !server.group(1).isEmpty()
            && other.group(1).equals(server.group(1))) {
          return Optional.of(GitRemote.fromUser(url));
        }
      }
      Optional<String> absolute =
          url.startsWith("../") || url.startsWith("./")
              ? repository(parent.toString())
                  .map(base -> URI.create(base + "/").resolve(url).toString())
              : Optional.of(url);
      return absolute
          .flatMap(this::repository)
          .map(address -> new GitRemote(address, parent.fromUser()));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
