/// Reads untrusted tar and ZIP archives, and writes reproducible ones. The readers reject path
/// traversal, decompression bombs, and anything that two tools could extract differently.
///
/// Start at [SourceArchiveReader] for sdists, [ZipArchive] for wheels, and [CanonicalZipWriter] for
/// writing.
package org.asaman.formats.archive;
