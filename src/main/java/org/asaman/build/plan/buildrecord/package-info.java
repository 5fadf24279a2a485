/// Compares a wheel's build record (`.build.json`) with the user's lock files and settings, and
/// plans the wheel's rebuild. The record is untrusted, so the user's files always take precedence.
///
/// Start at [ExpectedBuildInputsFinder] and [ExpectedBuildInputs].
///
/// `ExpectedBuildInputs.findMismatches` answers whether a wheel was built from a given lock, for
/// `asaman verify`, `asaman-generate` and attestations alike.
package org.asaman.build.plan.buildrecord;
