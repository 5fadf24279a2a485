/// Reports the messages and changes of a sync, and caches its result for the next run.
///
/// Start at [SyncLog].
package org.asaman.sync.log;
