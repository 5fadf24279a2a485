package org.asaman.engine.lock.file;

import java.util.stream.Stream;

/// The command that wrote a build lock, as stored in its `created-by` key. This determines whether
/// the project's options are read from the lock or from the settings.

public enum LockAuthor {
  LOCK("asaman"),
  /// An older version of `asaman sync`, which recorded its options only in the lock.
  EARLIER_SYNC("asaman sync"),
  /// `asaman sync`, with its options saved in the project's settings.
  SYNC("asaman sync, from the settings");

  private final String text;

  LockAuthor(String text) {
    this.text = text;
  }

  static LockAuthor parse(String text) {
    return Stream.of(values()).filter(author -> author.text.equals(text)).findFirst().orElse(LOCK);
  }

  @Override
  public String toString() {
    return text;
  }
}
