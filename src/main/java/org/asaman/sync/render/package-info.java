/// Computes the text of the generated files, which a sync writes and `verify wheels` compares.
///
/// Start at [GeneratedFiles].
package org.asaman.sync.render;
