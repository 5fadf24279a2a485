/// Updates an outdated build lock in memory, and fetches or builds missing wheels into the cache.
///
/// Start at [BuildStep], and at [SyncBuilder] for what only a sync does, such as `--fix`.
package org.asaman.sync.build;
