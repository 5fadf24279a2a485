package org.asaman.proof.check.rebuild;

import java.util.List;
import org.asaman.proof.recipe.RebuildRecipe;

/// One recipe with what it gave.
///
/// @param omittedTools the tools that the wheel names, and that it was built without
record RebuildRecipeWithResult(
    RebuildRecipe recipe, RebuildComparisonResult comparison, List<String> omittedTools) {}
