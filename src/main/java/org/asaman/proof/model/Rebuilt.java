package org.asaman.proof.model;

import java.util.List;
import org.asaman.engine.build.RecipeBuilds;

/// The wheel that was built to compare a published one with.
///
/// @param action the SHA-256 of the action that gave it, which names all of its inputs
/// @param crates of Rust, as `NAME VERSION sha256:HASH`
public record Rebuilt(String filename, String sha256, String action, List<String> crates) {
  public static Rebuilt of(RecipeBuilds.Made made) {
    return new Rebuilt(made.fileName(), made.wheel().hash(), made.action().hash(), made.crates());
  }
}
