/// Writes the settings, the build lock, the wheels and the verified file into the project.
///
/// Start at [WriteStep].
package org.asaman.sync.write;
