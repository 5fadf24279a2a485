package org.asaman.testing;

/// Provides the seed for all randomized tests.
public final class RandomSeed {
  /// The system property `seed` if set, or else 1, so that every commit runs the same cases.
  public static final int VALUE = Integer.getInteger("seed", 1);

  private RandomSeed() {}
}
