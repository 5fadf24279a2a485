/// The on-disk cache, which holds content-addressed blobs, small keyed values, extracted folders
/// and each run's temporary files. Several processes can share it, and the least recently used
/// entries are evicted when it exceeds its size limit.
///
/// Start at [DiskCacheStore].
package org.asaman.engine.host.cache;
