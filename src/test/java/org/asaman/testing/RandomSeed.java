package org.asaman.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;

/// The seed of all random tests. Each commit gets different cases, and a failure can be repeated.
public final class RandomSeed {
  private static final int COMMIT_DIGITS = 7;

  /// The value of `-Dseed=N`, or else the first seven digits of the commit's hash.
  public static final int VALUE = choose();

  private RandomSeed() {}

  private static int choose() {
    Integer requestedSeed = Integer.getInteger("seed");
    int seed = requestedSeed != null ? requestedSeed : readFromCommit();
    System.out.println("to repeat the random tests of this run, pass -Dseed=" + seed);
    return seed;
  }

  /// Returns 1 if there is no commit, as in an unpacked source archive.
  private static int readFromCommit() {
    try {
      Process git = new ProcessBuilder("git", "rev-parse", "HEAD").start();
      String commit = new String(git.getInputStream().readAllBytes(), UTF_8);
      return Integer.parseInt(commit.substring(0, COMMIT_DIGITS), 16);
    } catch (IOException | IndexOutOfBoundsException | NumberFormatException _) {
      return 1;
    }
  }
}
