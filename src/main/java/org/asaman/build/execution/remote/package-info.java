/// Describes what a build needs from a build server. The folder `cluster` implements it.
///
/// Start at [BuildServer]. [ActionResultCache] combines the local and the remote cache.
package org.asaman.build.execution.remote;
