/// Decides whether a wheel comes from its source distribution and its commit.
///
/// `service` runs a verification: `input` selects the wheels, `check` tests each of them with the
/// help of `compare` and `buildsystem`, `result` holds the outcome, and `evidence` signs it.
package org.asaman.proof;
