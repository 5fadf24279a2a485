package org.asaman.check.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.wheel.FileKind;
import org.asaman.gate.facts.FileExecutionRisk;
import org.asaman.gate.facts.FileTextExcerpt;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;

/// Attaches the first lines of each suspicious file to its finding, for display in reports. The
/// total excerpt size is limited, and the most severe findings take priority.
public final class SuspiciousFileExcerptLoader {
  private static final int MAX_INFORMATIONAL_EXCERPT_BYTES = 1024;

  private SuspiciousFileExcerptLoader() {}

  private interface FilePrefixReader {
    Optional<byte[]> readFirstBytes(String path, int maxBytes) throws IOException;
  }

  public static List<VerificationFinding> attachExcerptsFromArchive(
      List<VerificationFinding> findings, FileTree wheel) {
    return attachExcerpts(
        findings,
        (path, maxBytes) ->
            wheel.hasFile(path)
                ? Optional.of(wheel.readFirstBytes(path, maxBytes))
                : Optional.empty());
  }

  /// Attaches excerpts of installed files to the findings. Skips symlinks, files outside the
  /// environment and stray files, which could leak a secret into a published report. It quotes a
  /// stray file only if Python runs it at every start.
  public static List<VerificationFinding> attachExcerptsFromEnvironment(
      List<VerificationFinding> findings, Path sitePackages, Path environmentRoot) {
    Set<String> strays =
        findings.stream()
            .filter(finding ->
                finding.type() == FindingType.INSTALLED_STRAY
                    && finding.executionRisk() != FileExecutionRisk.STARTUP)
            .map(VerificationFinding::path)
            .collect(Collectors.toSet());
    return attachExcerpts(
        findings,
        (path, maxBytes) -> {
          Path file = sitePackages.resolve(path);
          if (strays.contains(path)
              || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
              || !file.toRealPath().startsWith(environmentRoot.toRealPath())) {
            return Optional.empty();
          }
          try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.of(in.readNBytes(maxBytes));
          }
        });
  }

  private static List<VerificationFinding> attachExcerpts(
      List<VerificationFinding> findings, FilePrefixReader reader) {
    List<VerificationFinding> findingsWithExcerpts = new ArrayList<>();
    int remainingBytes = FileTextExcerpt.MAX_KIB_PER_WHEEL << 10;
    for (VerificationFinding finding :
        findings.stream().sorted(VerificationFinding.WORST_FIRST).toList()) {
      int maxBytes =
          Math.min(
              remainingBytes,
              finding.isMinor()
                  ? MAX_INFORMATIONAL_EXCERPT_BYTES
                  : FileTextExcerpt.MAX_KIB_PER_FILE << 10);
      Optional<byte[]> excerptBytes = readExcerptBytes(finding, reader, maxBytes + 1);
      findingsWithExcerpts.add(
          finding.withExcerpt(excerptBytes.map(bytes -> createExcerpt(bytes, maxBytes))));
      remainingBytes -= Math.min(maxBytes, excerptBytes.map(bytes -> bytes.length).orElse(0));
    }
    return List.copyOf(findingsWithExcerpts);
  }

  private static Optional<byte[]> readExcerptBytes(
      VerificationFinding finding, FilePrefixReader reader, int maxBytes) {
    // Only failing findings and informational findings about added files need an excerpt. An
    // informational finding about a changed file already shows a diff.
    if (!finding.isMismatch() && !(finding.isMinor() && !finding.existsInReference())) {
      return Optional.empty();
    }
    // Skip binary files, detected by a NUL byte. Keep `.pth` files, because Python runs their other
    // lines even if one line contains a NUL.
    return ExceptionTranslator.read(
            finding.path(), () -> reader.readFirstBytes(finding.path(), maxBytes))
        .filter(bytes ->
            (FileKind.isPthOrStartFile(finding.path())
                    && finding.executionRisk() == FileExecutionRisk.STARTUP)
                || FileContentClassifier.decodeLatin1(bytes).indexOf(0) < 0);
  }

  private static FileTextExcerpt createExcerpt(byte[] bytes, int maxBytes) {
    return new FileTextExcerpt(
        new String(bytes, 0, Math.min(maxBytes, bytes.length), UTF_8).lines().toList(),
        bytes.length > maxBytes);
  }
}
