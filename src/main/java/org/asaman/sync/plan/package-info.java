/// Decides whether each wheel is kept, shared, downloaded or built. It writes nothing.
///
/// Start at [SyncPlan].
package org.asaman.sync.plan;
