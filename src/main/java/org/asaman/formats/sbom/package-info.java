/// Reads the CycloneDX and SPDX files inside a wheel (PEP 770). Also maps shared libraries to the
/// upstream names and CPEs that vulnerability scanners use.
///
/// Start at [WheelSbom].
package org.asaman.formats.sbom;
