package org.asaman.engine.source.git;

import java.util.Locale;

/// The hash by which a repository names its objects.
enum GitObjectFormat {
  SHA1,
  SHA256;

  /// A regular expression for an id of either format.
  static final String ID = "[0-9a-f]{40}(?:[0-9a-f]{24})?";

  static GitObjectFormat of(String id) {
    return id.length() == 64 ? SHA256 : SHA1;
  }

  /// As git spells it.
  String algorithm() {
    return name().toLowerCase(Locale.ROOT);
  }
}
