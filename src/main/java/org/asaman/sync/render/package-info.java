/// Computes the text of the generated files, which a sync writes and `verify wheels` compares.
///
/// Start at [GeneratedFiles].
///
/// The generated files are the build lock, the verified file, the [ProductionFile] and
/// `pylock.verified.toml`.
package org.asaman.sync.render;
