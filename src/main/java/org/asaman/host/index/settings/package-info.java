/// Models the index settings from the command line, pip's configuration and the project's package
/// manager. It also decides which indexes may serve each package.
///
/// Start at [PackageIndexOptions] and [PackageIndexSelector].
package org.asaman.host.index.settings;
