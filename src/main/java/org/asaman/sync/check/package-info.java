/// Lists all checks of a wheel, and implements the checks that need the plan of a sync or the rules
/// of the `proof` layer.
///
/// Start at [WheelChecks]. [PublishedWheelCheck] opens a built and a published wheel as two
/// [ComparedWheel]s. [WheelFileComparer] and [WheelMetadataComparer] list their differences, and
/// [DifferingWheel] prints them.
///
/// Two checks return results for the gate, in a sync and in `asaman verify wheels`.
/// [BuiltWheelCheck] finds what a new wheel lacks, such as [MissedFiles]. [WithdrawnReleaseCheck]
/// finds the pins that the index lacks.
package org.asaman.sync.check;
