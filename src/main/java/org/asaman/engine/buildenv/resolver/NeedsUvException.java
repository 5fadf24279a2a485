package org.asaman.engine.buildenv.resolver;

/// Ends a [PlainResolver]'s attempt where uv might decide otherwise.
final class NeedsUvException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  static void unless(boolean plain) {
    if (!plain) {
      throw new NeedsUvException();
    }
  }
}
