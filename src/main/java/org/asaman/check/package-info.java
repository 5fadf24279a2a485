/// Compares wheels, sdists, commits and environments without building anything. A check that needs
/// a build takes a `SourceBuilder`.
///
/// Start at [org.asaman.check.review.UpdateReviewService].
///
/// - `input` finds the wheels to check, and `result` holds the results.
/// - `quick` compares a wheel with its sdist, and `rules` decides which differences are harmless.
/// - `repository` finds a release's commit, and `commit` compares the release with it.
/// - `venv` checks installed files, and `update` looks for new risky behavior.
/// - `tripwire` analyzes an update's Python code for that behavior, such as starting a process on
///   import.
///
/// A comparison has two sides. The published side is what the uploader sent. The expected side is
/// what the trusted source gives, and a finding calls it the reference.
package org.asaman.check;
