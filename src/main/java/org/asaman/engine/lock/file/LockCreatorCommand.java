package org.asaman.engine.lock.file;

import java.util.stream.Stream;

/// The values of a build lock's `created-by` key, which names the command that wrote the lock.

public enum LockCreatorCommand {
  LOCK("asaman"),
  /// The build lock was written by an old version of `asaman sync`. That version saved options such
  /// as `--extra` in the build lock instead of the project's settings.
  EARLIER_SYNC("asaman sync"),
  /// The build lock was written by `asaman sync`. Options such as `--extra` are saved in the
  /// project's `[tool.asaman.sync]` table.
  SYNC("asaman sync, from the settings");

  private final String text;

  LockCreatorCommand(String text) {
    this.text = text;
  }

  static LockCreatorCommand parse(String text) {
    return Stream.of(values()).filter(author -> author.text.equals(text)).findFirst().orElse(LOCK);
  }

  @Override
  public String toString() {
    return text;
  }
}
