package org.asaman.host.index.settings;

import java.net.URI;
import java.util.Optional;
import org.asaman.host.index.http.Urls;

/// The base URL of a package index. It may contain credentials.
///
/// @param flat true if a single folder or page lists the files of all projects, as with
///   `--find-links`
public record IndexUrl(URI url, boolean flat) {
  public IndexUrl(URI url) {
    this(url, /* flat= */ false);
  }

  public IndexUrl {
    if (url.isOpaque()) {
      throw new IllegalArgumentException(
          "the index URL must start with '" + url.getScheme() + "://'");
    }
    if (!flat && !url.getRawPath().endsWith("/")) {
      url = Urls.withPath(url, url.getRawPath() + "/");
    }
  }

  /// Parses a URL or a local path.
  public static IndexUrl of(String location) {
    return new IndexUrl(Urls.parseUrlOrPath(location));
  }

  /// Returns the URL without credentials, so that it is safe to print.
  @Override
  public String toString() {
    return Urls.redact(url);
  }

  public boolean equalsIgnoringCredentials(IndexUrl other) {
    return toString().equals(other.toString());
  }

  /// Returns a copy with these credentials, unless the URL already has a password.
  public IndexUrl withCredentials(Optional<String> user, Optional<String> password) {
    String userInfo = Urls.credentials(url).orElse(":");
    if (!Urls.isValidHttpUrl(url)
        || userInfo.indexOf(':') < userInfo.length() - 1
        || (user.isEmpty() && password.isEmpty())) {
      return this;
    }
    return new IndexUrl(
        Urls.withUserInfo(
            Urls.withoutUserInfo(url),
            user.map(name -> name + ":").orElse(userInfo) + password.orElse("")),
        flat);
  }
}
