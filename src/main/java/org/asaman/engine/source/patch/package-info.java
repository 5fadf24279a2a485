/// Applies the user's patches to the files of an sdist. A patch may be an unedited upstream commit.
///
/// Start at [PatchApplier].
package org.asaman.engine.source.patch;
