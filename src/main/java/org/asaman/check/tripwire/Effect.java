package org.asaman.check.tripwire;

import java.util.List;

/// A call that starts a process, opens a connection or runs decoded code. An update that adds such
/// a call is stopped.
///
/// @param path the file that has the call
/// @param offset the index of the call in that file's source
/// @param inputs the sorted string literals that reach the call, or the origins of the decoded
///   code. They identify the call across releases, wherever it moves and whatever is renamed
/// @param lacksUrl whether the call is guarded by a test such as `name.startswith("http")`, and no
///   literal that reaches it looks like a URL. An example is a helper that opens a file or a URL,
///   called with a file name
record Effect(Kind kind, String path, int offset, List<String> inputs, boolean lacksUrl) {
  enum Kind {
    PROCESS("starts a process"),
    CONNECTION("opens a connection"),
    DECODED_CODE("runs code that it decodes");

    final String action;

    Kind(String action) {
      this.action = action;
    }
  }
}
