/// Gives access to this machine: asaman's cache, files, subprocesses and threads.
///
/// Start at [org.asaman.engine.host.cache.DiskCacheStore].
package org.asaman.engine.host;
