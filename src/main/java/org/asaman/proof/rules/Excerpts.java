package org.asaman.proof.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.proof.model.Excerpt;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.tree.Content;
import org.asaman.proof.tree.FileTree;

/// Adds the text of suspicious files to their findings. The worst findings get theirs first.
public final class Excerpts {
  private static final int NOTE_BYTES = 1024;

  private Excerpts() {}

  private interface Source {
    Optional<byte[]> firstBytes(String path, int count) throws IOException;
  }

  public static List<Finding> attach(List<Finding> findings, FileTree wheel) {
    return read(
        findings,
        (path, count) -> wheel.has(path) ? Optional.of(wheel.head(path, count)) : Optional.empty());
  }

  /// Follows no link: its target could be a secret, and reports get published.
  public static List<Finding> attachInstalled(
      List<Finding> findings, Path packages, Path environment) {
    return read(
        findings,
        (path, count) -> {
          Path file = packages.resolve(path);
          if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
              || !file.toRealPath().startsWith(environment.toRealPath())) {
            return Optional.empty();
          }
          try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.of(in.readNBytes(count));
          }
        });
  }

  private static List<Finding> read(List<Finding> findings, Source source) {
    List<Finding> shown = new ArrayList<>();
    int left = Excerpt.WHEEL_KIB << 10;
    for (Finding finding : findings.stream().sorted(Finding.WORST_FIRST).toList()) {
      int limit = Math.min(left, finding.isNote() ? NOTE_BYTES : Excerpt.FILE_KIB << 10);
      Optional<byte[]> text = text(finding, source, limit + 1);
      shown.add(finding.showing(text.map(bytes -> excerpt(bytes, limit))));
      left -= Math.min(limit, text.map(bytes -> bytes.length).orElse(0));
    }
    return List.copyOf(shown);
  }

  private static Optional<byte[]> text(Finding finding, Source source, int count) {
    // A note on a file that both sides have shows its changed lines.
    if (!finding.differs() && !(finding.isNote() && !finding.expected())) {
      return Optional.empty();
    }
    // Python runs the other lines of a .pth file that holds a NUL byte.
    return ExceptionTranslator.read(
            finding.member(), () -> source.firstBytes(finding.member(), count))
        .filter(bytes ->
            (FileRole.isSiteFile(finding.member()) && finding.role() == FileRole.STARTUP)
                || Content.text(bytes).indexOf(0) < 0);
  }

  private static Excerpt excerpt(byte[] bytes, int limit) {
    return new Excerpt(
        new String(bytes, 0, Math.min(limit, bytes.length), UTF_8).lines().toList(),
        bytes.length > limit);
  }
}
