package org.asaman.gate.facts;

import org.asaman.formats.wheel.FileKind;

/// How dangerous a tampered file would be, judged by when the file can run. The constants are
/// ordered from most to least dangerous.
public enum FileExecutionRisk {
  /// The highest risk, for example a `.pth` file, which Python runs at every startup. A changed
  /// requirement or entry point has the same risk.
  STARTUP,
  /// A Python module, native library or script.
  CODE,
  DATA;

  public static FileExecutionRisk of(String path) {
    return switch (FileKind.of(path)) {
      case STARTUP -> STARTUP;
      case MODULE, BYTECODE, MACHINE_CODE, OTHER_CODE -> CODE;
      case METADATA, DATA -> DATA;
    };
  }
}
