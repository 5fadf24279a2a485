package org.asaman.proof.evidence;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.archive.Limits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.proof.compare.MachineCode;

/// A library inside a wheel: linked into a module, or bundled by auditwheel.
///
/// @param version if the library's own strings show it
/// @param path the file that holds it
/// @param sha256 of that file, if it is the library alone
record EmbeddedLibrary(
    String name, Optional<String> version, String path, Optional<String> sha256) {
  private static final long LARGEST = 64L << 20;
  private static final Pattern VERSIONED = Pattern.compile("(.+) (\\d\\S*)");

  /// Modules larger than 64 MiB are not searched.
  static List<EmbeddedLibrary> in(Path wheel, List<BuildRecord.Graft> grafted) {
    List<EmbeddedLibrary> found = new ArrayList<>();
    try (ZipArchive archive = ZipArchive.open(wheel, Limits.DEFAULT)) {
      for (ZipMember member : archive.members()) {
        String path = member.name();
        Optional<String> bundled =
            BundledLibrary.at(path)
                .map(BundledLibrary::stem)
                .or(() ->
                    grafted.stream()
                        .filter(graft -> graft.file().equals(path))
                        .map(_ -> path.replaceAll(".*/|\\.so.*", ""))
                        .findFirst());
        if (bundled.isPresent()) {
          try (InputStream in = archive.read(member)) {
            found.add(
                new EmbeddedLibrary(
                    bundled.get(),
                    Optional.empty(),
                    path,
                    Optional.of(Digest.copy(in, OutputStream.nullOutputStream()).hash())));
          }
        } else if (path.endsWith(".so") && member.size() <= LARGEST) {
          try (InputStream in = archive.read(member)) {
            MachineCode.librariesIn(in.readAllBytes())
                .forEach(library -> found.add(linked(library, path)));
          }
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(wheel, e);
    } catch (AsamanException _) {
      // The wheel's result already says that it is damaged.
    }
    return found;
  }

  private static EmbeddedLibrary linked(String library, String path) {
    Matcher parts = VERSIONED.matcher(library);
    return parts.matches()
        ? new EmbeddedLibrary(parts.group(1), Optional.of(parts.group(2)), path, Optional.empty())
        : new EmbeddedLibrary(library, Optional.empty(), path, Optional.empty());
  }
}
