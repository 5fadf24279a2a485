package org.asaman.cluster;

/// Thrown if a server lacks a required blob, for example after evicting it.
final class MissingBlobException extends RuntimeException {
  private static final long serialVersionUID = 1;

  MissingBlobException(String message) {
    super(message);
  }
}
