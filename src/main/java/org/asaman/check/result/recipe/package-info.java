/// Describes the build dependencies and settings that reproduce a published wheel, so that others
/// can repeat the rebuild.
///
/// Start at [RebuildRecipe].
package org.asaman.check.result.recipe;
