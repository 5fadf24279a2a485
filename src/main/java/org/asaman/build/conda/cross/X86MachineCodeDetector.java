package org.asaman.build.conda.cross;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.commons.io.IOUtils;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.wheel.MachineCode;

/// Detects x86 machine code in a wheel that was cross-built for Arm.
final class X86MachineCodeDetector {
  private static final String AR_MAGIC = "!<arch>\n";
  private static final int ELF_PREFIX_BYTES = 20;
  private static final int AR_HEADER_BYTES = 60;

  private enum Architecture {
    NONE,
    X86,
    ARM
  }

  private X86MachineCodeDetector() {}

  /// Returns an error message if a wheel that was built for Arm contains x86 code.
  ///
  /// Some sdists ship prebuilt binaries for several architectures. A prebuilt x86 binary is
  /// therefore allowed in a wheel that also has Arm code, and in a platform-independent wheel.
  ///
  /// @param sdistBinaries the paths of the prebuilt binaries inside the wheel
  static Optional<String> detect(
      Path wheel, Collection<String> sdistBinaries, boolean forAnyPlatform) {
    List<String> x86Files = new ArrayList<>();
    boolean hasArm = false;
    try (ZipArchive archive = ZipArchive.open(wheel, ArchiveLimits.DEFAULT)) {
      for (ZipMember member : archive.members()) {
        switch (archive.read(member, X86MachineCodeDetector::readArchitecture)) {
          case X86 -> x86Files.add(member.name());
          case ARM -> hasArm = true;
          case NONE -> {}
        }
      }
    }
    if (hasArm || forAnyPlatform) {
      x86Files.removeAll(sdistBinaries);
    }
    return x86Files.stream()
        .findFirst()
        .map(name -> DisplayTextSanitizer.escape(name) + " was compiled for x86");
  }

  /// Returns the architecture of an ELF file, or of the first x86 or Arm object in a static
  /// library.
  private static Architecture readArchitecture(InputStream in) throws IOException {
    String magic = read(in, AR_MAGIC.length());
    if (!magic.equals(AR_MAGIC)) {
      return parseElfArchitecture(magic + read(in, ELF_PREFIX_BYTES - magic.length()));
    }
    for (String header = read(in, AR_HEADER_BYTES);
        header.matches("(?s).{48}\\d{1,9} *`\n");
        header = read(in, AR_HEADER_BYTES)) {
      int size = Integer.parseInt(header.substring(48, 58).strip());
      String memberPrefix = read(in, Math.min(size, ELF_PREFIX_BYTES));
      if (parseElfArchitecture(memberPrefix) != Architecture.NONE) {
        return parseElfArchitecture(memberPrefix);
      }
      long _ = IOUtils.skip(in, size + size % 2 - memberPrefix.length());
    }
    return Architecture.NONE;
  }

  private static Architecture parseElfArchitecture(String header) {
    if (!MachineCode.isElf(header.getBytes(ISO_8859_1)) || header.length() < ELF_PREFIX_BYTES) {
      return Architecture.NONE;
    }
    // The last two bytes are e_machine: EM_386 (3), EM_X86_64 (62) or EM_AARCH64 (183).
    return switch (header.charAt(ELF_PREFIX_BYTES - 2)
        | (header.charAt(ELF_PREFIX_BYTES - 1) << 8)) {
      case 3, 62 -> Architecture.X86;
      case 183 -> Architecture.ARM;
      default -> Architecture.NONE;
    };
  }

  private static String read(InputStream in, int maxBytes) throws IOException {
    return new String(in.readNBytes(maxBytes), ISO_8859_1);
  }
}
