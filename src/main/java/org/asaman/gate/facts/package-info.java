/// What the checks have seen, as the immutable values that the gate reads.
///
/// Start at [Observation], which has the [Fact]s on one file or one release. A
/// [VerificationFinding] is one difference in one file.
package org.asaman.gate.facts;
