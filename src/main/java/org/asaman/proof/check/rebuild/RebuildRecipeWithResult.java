package org.asaman.proof.check.rebuild;

import java.util.List;
import org.asaman.proof.recipe.RebuildRecipe;

/// One recipe with what it gave.
///
/// @param leftOut the tools that the wheel names, and that it was built without
record RebuildRecipeWithResult(
    RebuildRecipe recipe, RebuildComparisonResult judged, List<String> leftOut) {}
