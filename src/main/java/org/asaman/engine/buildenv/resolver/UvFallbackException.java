package org.asaman.engine.buildenv.resolver;

/// Ends a [FastPathResolver]'s attempt where uv might decide otherwise.
final class UvFallbackException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  static void unless(boolean plain) {
    if (!plain) {
      throw new UvFallbackException();
    }
  }
}
