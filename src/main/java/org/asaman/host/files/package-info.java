/// File operations for folders that other processes or users may modify concurrently. They include
/// atomic writes, recursive deletion, locks, and checks of owners and permissions.
///
/// Start at [AtomicFile].
///
/// Another user may replace a directory with a symbolic link while asaman works in it. So
/// [AtomicFile] and [RecursiveDeleter] open such a directory once, work only through that handle,
/// and follow no link.
package org.asaman.host.files;
