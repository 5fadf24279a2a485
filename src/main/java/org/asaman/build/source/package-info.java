/// Fetches and prepares the source code to build.
///
/// Start at [org.asaman.build.source.fetch.SourceFetcher].
///
/// `fetch` downloads an sdist, and `patch` applies the user's patches to it. `crates` vendors and
/// updates Rust crates.
package org.asaman.build.source;
