/// Keeps the commands of earlier releases working.
///
/// Start at [LegacyCommandTranslator]. `apps/cli/legacy/legacy_root.py` implements `asaman root`.
package org.asaman.apps.cli.legacy;
