package org.asaman.host.git;

import java.util.Locale;

/// The hash algorithm that a git repository uses for object ids.
enum GitObjectFormat {
  SHA1,
  SHA256;

  /// Matches a full SHA-1 or SHA-256 object id.
  static final String OBJECT_ID_REGEX = "[0-9a-f]{40}(?:[0-9a-f]{24})?";

  static GitObjectFormat fromObjectId(String id) {
    return id.length() == 64 ? SHA256 : SHA1;
  }

  /// Returns the algorithm's name as `git init --object-format` expects it.
  String algorithm() {
    return name().toLowerCase(Locale.ROOT);
  }
}
