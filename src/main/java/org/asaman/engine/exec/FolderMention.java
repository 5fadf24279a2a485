package org.asaman.engine.exec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import org.asaman.engine.exec.ActionResult.OutputFile;
import org.asaman.engine.store.Store;
import org.asaman.formats.archive.Limits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Finds a random build folder in what a build made. Such a wheel is not the one that other
/// machines build.
final class FolderMention {
  private static final int PIECE = 1 << 16;

  private FolderMention() {}

  static void refuse(String name, OutputFile output, Store store) {
    if (!output.path().endsWith(".whl")) {
      return;
    }
    String wheel = output.path().substring(output.path().indexOf('/') + 1);
    try (ZipArchive archive = ZipArchive.open(store.path(output.digest()), Limits.DEFAULT)) {
      for (ZipMember member : archive.members()) {
        if (member.regular() && has(archive, member, name)) {
          throw new AsamanException(
              new Problem.BadWheel(
                  wheel,
                  member.name(),
                  "names the folder of its build, and another user has the usual one, /tmp/pip-wheel-build; try again when that is gone"));
        }
      }
    } catch (IOException e) {
      throw store.failed(e);
    }
  }

  private static boolean has(ZipArchive archive, ZipMember member, String name) throws IOException {
    try (InputStream content = archive.read(member)) {
      String text = "";
      for (byte[] piece = content.readNBytes(PIECE);
          piece.length > 0;
          piece = content.readNBytes(PIECE)) {
        text =
            text.substring(Math.max(0, text.length() - name.length()))
                + new String(piece, ISO_8859_1);
        if (text.contains(name)) {
          return true;
        }
      }
      return false;
    }
  }
}
