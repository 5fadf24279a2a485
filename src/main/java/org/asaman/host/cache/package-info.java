/// The on-disk cache, which holds content-addressed blobs, small keyed values, extracted folders
/// and each run's temporary files. Several processes can share it, and the least recently used
/// entries are evicted when it exceeds its size limit.
///
/// Start at [DiskCacheStore]. [RunInputs] collects what a whole command depends on, and
/// [LastRunCache] stores the result, so that the next run can exit at once if nothing has changed.
/// [FileFactCache] spares a run from reading the files that have not changed.
///
/// The code also calls the cache "the store". The cache has a `CACHEDIR.TAG` file and these
/// directories:
///
/// - `cas/` holds content under its SHA-256, which is checked when the content is read.
/// - `ac/` holds small results under the SHA-256 of their inputs, such as the results of actions,
///   resolutions and canonical forms. Each file starts with the SHA-256 of the rest. The launcher's
///   `replay.py` reads this directory too.
/// - `trees/` holds unpacked build tools, environments and conda packages, and `roots/` holds root
///   file systems. `ExtractedDirectoryCache` checks each before a run uses it.
/// - `saved/` holds copies of the wheels that a sync has deleted or replaced.
/// - `git/` holds partial clones of repositories.
/// - `uv/` is uv's own cache, which [CacheCleaner] leaves alone.
/// - `logs/` holds the log of each build.
/// - `failed/` holds the directories of failed builds that `--keep-failed` has kept.
/// - `tmp/` has a directory for each run, which is locked until the run ends. The next run removes
///   the directories of killed runs.
///
/// Files are written in `tmp/` and then moved to their final path. [CacheCleaner] may run during
/// other runs, and [CacheUsageTracker] tells it when each entry was last used. It is safe to delete
/// the whole cache when no run is using it. [CachePurger] does that, but keeps `saved/`.
package org.asaman.host.cache;
