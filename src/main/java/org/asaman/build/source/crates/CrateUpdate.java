package org.asaman.build.source.crates;

import java.util.List;
import org.asaman.formats.problem.Message;

/// What `--upgrade NAME` or `--fix` does to the Rust crates of one package.
///
/// @param patch the changes to its `Cargo.lock` files, as a unified diff; empty if no crate moves
/// @param changes the crates that are new or have a new version
/// @param heldBack why a named crate is not at its newest release
public record CrateUpdate(String patch, List<Change> changes, List<Message> heldBack) {
  /// A crate in the new `Cargo.lock`.
  ///
  /// @param oldVersion empty if the crate is new
  public record Change(String name, String oldVersion, String newVersion) {}
}
