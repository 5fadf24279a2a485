/// Decides whether each wheel is kept, shared, downloaded or built. It writes nothing.
///
/// Start at [SyncPlan].
///
/// A target is one Python on one platform. A [PlannedWheel] holds the decision for one requirement
/// of one target, and [WheelReuseCheck] decides whether an existing wheel can stay.
package org.asaman.sync.plan;
