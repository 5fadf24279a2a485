package org.asaman.proof.check.tripwire;

import java.util.List;

/// A call that can stop an update.
///
/// @param path the file that has the call
/// @param offset the index of the call in that file's source
/// @param inputs the sorted string literals that reach the call, or the origins of the decoded
///   code. They identify the call across releases, wherever it moves and whatever is renamed
record Effect(Kind kind, String path, int offset, List<String> inputs) {
  enum Kind {
    PROCESS,
    CONNECTION,
    DECODED_CODE
  }
}
