/// Reads the SBOM files inside a wheel (PEP 770). Also maps shared libraries to the project names
/// and IDs that vulnerability scanners use.
///
/// Start at [WheelSbom].
package org.asaman.formats.sbom;
