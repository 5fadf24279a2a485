/// Parses versions and specifiers (PEP 440), requirements and markers (PEP 508), and pip's
/// requirements files. The parsers follow pip and Python's `packaging` library, but reject input
/// that is ambiguous or cannot be built reproducibly.
///
/// Start at [RequirementsReader] for files, or at [Requirement] and [Version] for single values.
/// [NetworkShares] keeps the paths in all of a project's files away from other machines.
package org.asaman.formats.requirements;
