package org.asaman.proof.check.rebuild;

import java.util.List;
import org.asaman.proof.result.recipe.RebuildRecipe;

/// The tools and settings of one rebuild, and how the rebuilt wheel compares with the published
/// wheel.
///
/// @param omittedRequirements the build tool versions that the published wheel names, but that the
///   rebuild did not use
record WheelRebuildAttempt(
    RebuildRecipe recipe, RebuildComparisonResult comparison, List<String> omittedRequirements) {}
