/// Holds the name, version and requirements that a project declares, and compares sets of
/// requirements.
///
/// Start at [DeclaredProjectMetadata].
package org.asaman.check.buildsystem.metadata;
