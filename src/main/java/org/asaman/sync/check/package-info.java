/// Lists all checks of a wheel, and implements the checks that need the plan of a sync or the rules
/// of the folder `check`.
///
/// Start at [WheelChecks]. [PublishedWheelCheck] opens a built and a published wheel as two
/// [ComparedWheel]s. [WheelFileComparer] and [WheelMetadataComparer] list their differences, and
/// [DifferingWheel] prints them.
///
/// These checks return results for the gate. [BuiltWheelCheck] finds what a new wheel lacks, such
/// as [MissedFiles], and the [CodeOfBuild] that it has in addition. [WithdrawnReleaseCheck] and
/// [OwnToolCheck] find the pins that the index lacks. [MalwareCheck] follows uv's `malware-check`.
package org.asaman.sync.check;
