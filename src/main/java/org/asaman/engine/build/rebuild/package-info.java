/// Rebuilds wheels so that they can be compared with the originals.
///
/// Start at [RecipeRebuilder], which reproduces published wheels for `asaman verify`.
/// [VariantRebuilder] repeats a build under varied conditions for `asaman stress`.
package org.asaman.engine.build.rebuild;
