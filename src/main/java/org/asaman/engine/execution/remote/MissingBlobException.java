package org.asaman.engine.execution.remote;

/// A server does not have, or no longer has, content that is needed.
final class MissingBlobException extends RuntimeException {
  private static final long serialVersionUID = 1;

  MissingBlobException(String which) {
    super(which);
  }
}
