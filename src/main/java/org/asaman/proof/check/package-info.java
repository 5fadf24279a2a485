/// Contains one subpackage for each check of `asaman verify`. The `rules` subpackage decides which
/// file differences are harmless.
///
/// - `quick` compares a wheel with its sdist, and `rebuild` compares it with its rebuild.
/// - `repository` finds a release's commit, and `commit` compares the release with it.
/// - `venv` checks installed files, and `update` looks for new risky behavior.
/// - `tripwire` analyzes an update's Python code for that behavior, such as starting a process on
///   import.
///
/// A comparison has two sides. The published side is what the uploader sent. The expected side is
/// what the trusted source gives, and a finding calls it the reference.
package org.asaman.proof.check;
