package org.asaman.engine.lock.file;

import java.util.stream.Stream;

/// The values of a build lock's `created-by` key, which names the command that wrote the lock.

public enum BuildLockCreatedBy {
  LOCK("asaman"),
  /// The build lock was written by an old version of `asaman sync`, and contains options such as
  /// `--extra`. Newer versions save those options in the project's settings.
  EARLIER_SYNC("asaman sync"),
  /// The build lock was written by the current version of `asaman sync`.
  SYNC("asaman sync, from the settings");

  private final String text;

  BuildLockCreatedBy(String text) {
    this.text = text;
  }

  static BuildLockCreatedBy parse(String text) {
    return Stream.of(values()).filter(author -> author.text.equals(text)).findFirst().orElse(LOCK);
  }

  @Override
  public String toString() {
    return text;
  }
}
