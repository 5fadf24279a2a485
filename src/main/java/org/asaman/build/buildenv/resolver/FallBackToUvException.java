package org.asaman.build.buildenv.resolver;

/// Thrown when asaman's built-in resolver cannot be sure to get the same result as uv. The
/// requirements are then resolved by running uv.
final class FallBackToUvException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  static void throwUnless(boolean condition) {
    if (!condition) {
      throw new FallBackToUvException();
    }
  }
}
