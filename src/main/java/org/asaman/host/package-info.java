/// Gives access to this machine and the network: the cache, files, processes, Pythons, indexes, git
/// and the files of a project.
///
/// Start at [org.asaman.host.cache.DiskCacheStore].
package org.asaman.host;
