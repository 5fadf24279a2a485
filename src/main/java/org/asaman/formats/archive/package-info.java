/// Reads untrusted tar and ZIP archives, and writes reproducible ones. The readers reject path
/// traversal, decompression bombs, and anything that two tools could extract differently.
///
/// Start at [SourceArchiveReader] for sdists, [ZipArchive] for wheels, and [CanonicalZipWriter] for
/// writing.
///
/// zlib gives different bytes on different machines. So the writers here compress with a pinned
/// JZlib, and never with `java.util.zip`.
package org.asaman.formats.archive;
