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
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FileTextExcerpt;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileTree;

/// Adds the text of suspicious files to their findings. The worst findings get theirs first.
public final class FindingExcerptLoader {
  private static final int NOTE_BYTES = 1024;

  private FindingExcerptLoader() {}

  private interface Source {
    Optional<byte[]> firstBytes(String path, int count) throws IOException;
  }

  public static List<VerificationFinding> attach(
      List<VerificationFinding> findings, FileTree wheel) {
    return read(
        findings,
        (path, count) -> wheel.has(path) ? Optional.of(wheel.head(path, count)) : Optional.empty());
  }

  /// Follows no link: its target could be a secret, and reports get published.
  public static List<VerificationFinding> attachInstalled(
      List<VerificationFinding> findings, Path packages, Path environment) {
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

  private static List<VerificationFinding> read(List<VerificationFinding> findings, Source source) {
    List<VerificationFinding> shown = new ArrayList<>();
    int left = FileTextExcerpt.WHEEL_KIB << 10;
    for (VerificationFinding finding :
        findings.stream().sorted(VerificationFinding.WORST_FIRST).toList()) {
      int limit = Math.min(left, finding.isNote() ? NOTE_BYTES : FileTextExcerpt.FILE_KIB << 10);
      Optional<byte[]> text = text(finding, source, limit + 1);
      shown.add(finding.showing(text.map(bytes -> excerpt(bytes, limit))));
      left -= Math.min(limit, text.map(bytes -> bytes.length).orElse(0));
    }
    return List.copyOf(shown);
  }

  private static Optional<byte[]> text(VerificationFinding finding, Source source, int count) {
    // A note on a file that both sides have shows its changed lines.
    if (!finding.differs() && !(finding.isNote() && !finding.expected())) {
      return Optional.empty();
    }
    // Python runs the other lines of a .pth file that holds a NUL byte.
    return ExceptionTranslator.read(
            finding.member(), () -> source.firstBytes(finding.member(), count))
        .filter(bytes ->
            (FileExecutionRisk.isSiteFile(finding.member())
                    && finding.role() == FileExecutionRisk.STARTUP)
                || FileContentClassifier.text(bytes).indexOf(0) < 0);
  }

  private static FileTextExcerpt excerpt(byte[] bytes, int limit) {
    return new FileTextExcerpt(
        new String(bytes, 0, Math.min(limit, bytes.length), UTF_8).lines().toList(),
        bytes.length > limit);
  }
}
