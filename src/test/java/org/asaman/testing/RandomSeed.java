package org.asaman.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;

/// Provides the seed for all randomized tests. The seed depends on the git commit, so each commit
/// tests different cases, but a failure can be reproduced.
public final class RandomSeed {
  private static final int COMMIT_DIGITS = 7;

  /// The seed: the system property `seed` if set, or else the first seven hex digits of the current
  /// git commit.
  public static final int VALUE = chooseAndPrintSeed();

  private RandomSeed() {}

  private static int chooseAndPrintSeed() {
    Integer requestedSeed = Integer.getInteger("seed");
    int seed = requestedSeed != null ? requestedSeed : deriveSeedFromGitCommit();
    System.out.println("to repeat the random tests of this run, pass -Dseed=" + seed);
    return seed;
  }

  /// Returns a seed derived from the hash of the current git commit, or 1 outside a git repository.
  private static int deriveSeedFromGitCommit() {
    try {
      Process git = new ProcessBuilder("git", "rev-parse", "HEAD").start();
      String commit = new String(git.getInputStream().readAllBytes(), UTF_8);
      return Integer.parseInt(commit.substring(0, COMMIT_DIGITS), 16);
    } catch (IOException | IndexOutOfBoundsException | NumberFormatException _) {
      return 1;
    }
  }
}
