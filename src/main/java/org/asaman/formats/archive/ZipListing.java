package org.asaman.formats.archive;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The names of the files in a ZIP archive, and the archive's size in bytes.
public record ZipListing(List<String> fileNames, long size) {
  /// Returns empty if the file is missing or is not a ZIP archive.
  public static Optional<ZipListing> read(Path file) {
    return ZipArchive.listFileNames(file)
        .map(names -> new ZipListing(names, file.toFile().length()));
  }
}
