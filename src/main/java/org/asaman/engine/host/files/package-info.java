/// File operations for folders that other processes or users may modify concurrently. They include
/// atomic writes, recursive deletion, locks, and checks of owners and permissions.
///
/// Start at [AtomicFile].
package org.asaman.engine.host.files;
