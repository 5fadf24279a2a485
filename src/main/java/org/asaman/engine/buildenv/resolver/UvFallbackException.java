package org.asaman.engine.buildenv.resolver;

/// Thrown to abort [FastPathResolver] and fall back to uv, whenever uv might resolve differently.
final class UvFallbackException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  static void throwUnless(boolean condition) {
    if (!condition) {
      throw new UvFallbackException();
    }
  }
}
