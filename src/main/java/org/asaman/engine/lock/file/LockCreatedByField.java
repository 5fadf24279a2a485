package org.asaman.engine.lock.file;

import java.util.stream.Stream;

/// The command that wrote a build lock, as stored in the lock's `created-by` key. It tells asaman
/// where options such as `--extra` were saved: in the lock, or in `[tool.asaman.sync]`.

public enum LockCreatedByField {
  LOCK("asaman"),
  /// Written by an older `asaman sync`, which saved options such as `--extra` only in the lock.
  EARLIER_SYNC("asaman sync"),
  /// Written by the current `asaman sync`, which saves options such as `--extra` in
  /// `[tool.asaman.sync]`.
  SYNC("asaman sync, from the settings");

  private final String text;

  LockCreatedByField(String text) {
    this.text = text;
  }

  static LockCreatedByField parse(String text) {
    return Stream.of(values()).filter(author -> author.text.equals(text)).findFirst().orElse(LOCK);
  }

  @Override
  public String toString() {
    return text;
  }
}
