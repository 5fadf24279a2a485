/// Fetches and reads the source code to build: sdists, git commits, local projects and Rust crates.
///
/// Start at [org.asaman.engine.source.fetch.SourceFetcher].
///
/// `fetch` downloads an sdist, `sdist` reads it, and `patch` applies the user's patches to it.
/// `git` reads commits, `checkout` copies a local project, and `crates` vendors and updates Rust
/// crates.
package org.asaman.engine.source;
