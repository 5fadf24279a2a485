package org.asaman.rebuild.search;

import java.util.List;
import org.asaman.check.result.recipe.RebuildRecipe;

/// The settings of one rebuild, and how the rebuilt wheel compares with the published wheel.
///
/// @param omittedRequirements the publisher's build requirements, such as `hatchling==1.25.0`, that
///   the rebuild could not use
record WheelRebuildAttempt(
    RebuildRecipe recipe, RebuildComparisonResult comparison, List<String> omittedRequirements) {}
