/// Builds a wheel from a recipe, with the settings and the compiler of its publisher.
///
/// Start at [RecipeBuilder].
package org.asaman.rebuild.recipe;
