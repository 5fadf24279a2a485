package org.asaman.proof.check.tripwire;

import java.util.List;

/// A call that can stop an update.
///
/// @param path the file that has the call
/// @param offset the index of the call in that file's source
/// @param inputs the sorted string literals that reach the call, or the origins of the decoded
///   code. They identify the call across releases, wherever it moves and whatever is renamed
/// @param lacksUrl whether the call runs only for a URL, but gets no literal that is part of one.
///   An example is a helper that opens either a file or a URL, and gets a file
record Effect(Kind kind, String path, int offset, List<String> inputs, boolean lacksUrl) {
  enum Kind {
    PROCESS,
    CONNECTION,
    DECODED_CODE
  }
}
