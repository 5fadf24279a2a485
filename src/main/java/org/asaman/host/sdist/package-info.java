/// Reads sdist archives into cached source trees without running their code, and parses their
/// PKG-INFO and `[build-system]` table. Also edits source trees and writes reproducible source
/// archives.
///
/// Start at [SdistReader].
package org.asaman.host.sdist;
