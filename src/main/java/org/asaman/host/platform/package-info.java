/// Defines the platforms and Python versions that wheels are built for. It also maps missing
/// headers, libraries and programs to the packages of each Linux distribution.
///
/// Start at [LinuxTargetPlatform].
package org.asaman.host.platform;
