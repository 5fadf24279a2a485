/// Runs `asaman verify wheels`: rebuilds a synced project, and compares the result with its files.
///
/// Start at [ProjectVerifier].
package org.asaman.sync.verify;
