package org.asaman.engine.lock.file;

import java.util.stream.Stream;

/// What a lock says in `created-by`. It shows where the project keeps its choices.

public enum LockAuthor {
  LOCK("asaman"),
  /// A sync that recorded its choices only in the lock.
  EARLIER_SYNC("asaman sync"),
  /// A sync whose choices stand in the settings.
  SYNC("asaman sync, from the settings");

  private final String text;

  LockAuthor(String text) {
    this.text = text;
  }

  static LockAuthor of(String text) {
    return Stream.of(values()).filter(one -> one.text.equals(text)).findFirst().orElse(LOCK);
  }

  @Override
  public String toString() {
    return text;
  }
}
