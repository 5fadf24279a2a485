package org.asaman.build.lock.file;

import java.util.stream.Stream;

/// The command that wrote a build lock file, as stored in the file's `created-by` key. asaman also
/// uses this value to decide where to look for saved options such as `--extra`.
public enum LockfileCreatorCommand {
  LOCK("asaman"),
  /// A sync that saved no `[tool.asaman.sync]` table. asaman reads this value, and never writes it
  /// into a new lock.
  EARLIER_SYNC("asaman sync"),
  /// The build lock file was written by `asaman sync`. Options such as `--extra` come from the
  /// project's settings.
  SYNC("asaman sync, from the settings");

  private final String text;

  LockfileCreatorCommand(String text) {
    this.text = text;
  }

  static LockfileCreatorCommand parse(String text) {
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
