package org.asaman.engine.toolchain.cross;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PrintableText;

/// Finds x86 code in a wheel for Arm.
final class X86CodeDetector {
  private static final String ELF = "\177ELF";
  private static final String ARCHIVE = "!<arch>\n";
  private static final int ELF_HEADER = 20;
  private static final int MEMBER_HEADER = 60;

  private enum Code {
    NONE,
    X86,
    ARM
  }

  private X86CodeDetector() {}

  /// An sdist may bring programs for several processors. They are wrong only in a platform wheel
  /// that has none for Arm.
  ///
  /// @param copied the machine code that its sdist already has
  static Optional<String> in(Path wheel, Collection<String> copied, boolean forAnyPlatform) {
    List<String> ofBuilder = new ArrayList<>();
    boolean hasArm = false;
    try (ZipArchive archive = ZipArchive.open(wheel, ArchiveLimits.DEFAULT)) {
      for (ZipMember member : archive.members()) {
        try (InputStream content = archive.read(member)) {
          switch (code(content)) {
            case X86 -> ofBuilder.add(member.name());
            case ARM -> hasArm = true;
            case NONE -> {}
          }
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(wheel, e);
    }
    if (hasArm || forAnyPlatform) {
      ofBuilder.removeAll(copied);
    }
    return ofBuilder.stream().findFirst().map(name -> PrintableText.of(name) + " is x86 code");
  }

  /// In a static library, the first object file counts.
  private static Code code(InputStream file) throws IOException {
    String start = read(file, ARCHIVE.length());
    if (!start.equals(ARCHIVE)) {
      return code(start + read(file, ELF_HEADER - start.length()));
    }
    for (String header = read(file, MEMBER_HEADER);
        header.matches("(?s).{48}\\d{1,9} *`\n");
        header = read(file, MEMBER_HEADER)) {
      int size = Integer.parseInt(header.substring(48, 58).strip());
      String first = read(file, Math.min(size, ELF_HEADER));
      if (code(first) != Code.NONE) {
        return code(first);
      }
      for (int left = size + size % 2 - first.length(); left > 0; left -= 1 << 16) {
        var _ = read(file, Math.min(left, 1 << 16));
      }
    }
    return Code.NONE;
  }

  private static Code code(String header) {
    if (!header.startsWith(ELF) || header.length() < ELF_HEADER) {
      return Code.NONE;
    }
    // These bytes end with the number of the processor.
    return switch (header.charAt(ELF_HEADER - 2) | (header.charAt(ELF_HEADER - 1) << 8)) {
      case 3, 62 -> Code.X86;
      case 183 -> Code.ARM;
      default -> Code.NONE;
    };
  }

  private static String read(InputStream file, int bytes) throws IOException {
    return new String(file.readNBytes(bytes), ISO_8859_1);
  }
}
