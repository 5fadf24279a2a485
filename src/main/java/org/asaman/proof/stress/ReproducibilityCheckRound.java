package org.asaman.proof.stress;

/// A wheel is rebuilt in two rounds, and each variation has another value in each.
enum ReproducibilityCheckRound {
  FIRST,
  SECOND
}
