package org.asaman.engine.index.settings;

import org.asaman.engine.index.http.Urls;
import java.net.URI;
import java.util.Optional;

/// A package index: the address of its simple repository, which may hold credentials.
///
/// @param flat whether it is one folder or page with the files of all projects
public record IndexUrl(URI url, boolean flat) {
  public IndexUrl(URI url) {
    this(url, /* flat= */ false);
  }

  public IndexUrl {
    if (url.isOpaque()) {
      throw new IllegalArgumentException("an index needs a path: " + url.getScheme());
    }
    if (!flat && !url.getRawPath().endsWith("/")) {
      url = Urls.withPath(url, url.getRawPath() + "/");
    }
  }

  /// From an address, or from a path on this machine.
  public static IndexUrl of(String location) {
    return new IndexUrl(Urls.parseUrlOrPath(location));
  }

  /// The address without credentials, fit for a message.
  @Override
  public String toString() {
    return Urls.redact(url);
  }

  /// Whether both have the same address, whatever their logins.
  public boolean isSamePlace(IndexUrl other) {
    return toString().equals(other.toString());
  }

  /// Adds a login, unless the address has a password.
  public IndexUrl withLogin(Optional<String> user, Optional<String> password) {
    String own = Urls.credentials(url).orElse(":");
    if (!Urls.isValidHttpUrl(url)
        || own.indexOf(':') < own.length() - 1
        || (user.isEmpty() && password.isEmpty())) {
      return this;
    }
    return new IndexUrl(
        Urls.withUserInfo(
            Urls.withoutUserInfo(url),
            user.map(name -> name + ":").orElse(own) + password.orElse("")),
        flat);
  }
}
