/// Runs `asaman review`, which checks the updates in a lock file without a build.
///
/// Start at [UpdateReviewService].
///
/// [LockedUpdatesCheck] finds the index of each update, and [PublishedUpdateCheck] hands its files
/// to `UpdateCheck`. [WheelToSdistQuickCheck] fetches a wheel and its sdist, and compares them.
/// [UpdateRequirementsCheck] then compares what the updates require with what the project lists.
package org.asaman.check.review;
