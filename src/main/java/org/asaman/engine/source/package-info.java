/// Fetches and reads the source code to build: sdists, git commits, local projects and Rust crates.
///
/// Start at [org.asaman.engine.source.fetch.SourceFetcher].
package org.asaman.engine.source;
