/// Keeps the commands of earlier releases working.
///
/// Start at [LegacyCommandTranslator].
package org.asaman.apps.cli.legacy;
