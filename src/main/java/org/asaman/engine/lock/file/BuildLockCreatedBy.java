package org.asaman.engine.lock.file;

import java.util.stream.Stream;

/// The values of a build lock's `created-by` key. The key tells which command wrote the lock, and
/// where the project stores options such as `--extra`.

public enum BuildLockCreatedBy {
  LOCK("asaman"),
  /// `asaman sync` wrote the build lock, and options such as `--extra` are stored only in the lock.
  /// Older asaman versions set up projects this way.
  EARLIER_SYNC("asaman sync"),
  /// `asaman sync` wrote the build lock, and reads options such as `--extra` from the project's
  /// settings.
  SYNC("asaman sync, from the settings");

  private final String text;

  BuildLockCreatedBy(String text) {
    this.text = text;
  }

  static BuildLockCreatedBy parse(String text) {
    return Stream.of(values())
        .filter(createdBy -> createdBy.text.equals(text))
        .findFirst()
        .orElse(LOCK);
  }

  @Override
  public String toString() {
    return text;
  }
}
