package org.asaman.formats.wheel;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;

/// A file in a wheel, with the digest of its content. [WheelPath] gives the file's install
/// location, and [FileKind] classifies the file by its name.
///
/// @param entry the ZIP headers, which include whether the file is executable
public record WheelMember(ZipMember entry, Digest digest, boolean isElf) {
  /// Hashes `content` as a stream, and detects whether it is an ELF file.
  public static WheelMember read(ZipMember entry, InputStream content) throws IOException {
    byte[] header = content.readNBytes(4);
    InputStream whole = new SequenceInputStream(new ByteArrayInputStream(header), content);
    return new WheelMember(entry, Digest.ofStream(whole), MachineCode.isElf(header));
  }

  public String path() {
    return entry.name();
  }

  /// Returns the permission bits, such as 0644, or 0 if the wheel was not packed on Unix or macOS.
  public int permissions() {
    return entry.unixMode() & 0777;
  }

  /// Returns true for an ELF file, and for a file that is named like a shared library.
  public boolean isElfOrLibrary() {
    return isElf || MachineCode.hasLibraryName(path());
  }

  /// Like [#isElfOrLibrary], but false for a `libz.so.1` that is not an ELF file.
  public boolean isElfOrUnversionedLibrary() {
    return isElf || MachineCode.hasUnversionedLibraryName(path());
  }
}
