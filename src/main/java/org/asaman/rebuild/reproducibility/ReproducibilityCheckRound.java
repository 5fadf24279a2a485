package org.asaman.rebuild.reproducibility;

/// One of the two rebuilds in a reproducibility check. Each round has its own test values for the
/// varied conditions, such as 1 CPU and then 7 CPUs.
enum ReproducibilityCheckRound {
  FIRST,
  SECOND
}
