package org.asaman.host.index;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.snapshot.FileDigests;

/// Hashes files with several algorithms in one pass, and verifies them against expected hashes.
public final class FileHasher {
  /// The hash algorithms that a requirements file may use.
  static final List<String> ALGORITHMS = List.of("sha256", "sha384", "sha512");

  private final SortedMap<String, MessageDigest> digests = new TreeMap<>();

  FileHasher(Collection<String> algorithms) {
    algorithms.forEach(algorithm -> digests.computeIfAbsent(algorithm, Digest::newMessageDigest));
  }

  /// Returns a stream that hashes all bytes as it passes them on to `target`.
  OutputStream wrap(OutputStream target) {
    OutputStream out = target;
    for (MessageDigest digest : digests.values()) {
      out = new DigestOutputStream(out, digest);
    }
    return out;
  }

  /// Returns the hashes of the bytes written so far, and resets the hasher.
  List<Hash> finish() {
    return digests.entrySet().stream()
        .map(entry -> new Hash(entry.getKey(), HexFormat.of().formatHex(entry.getValue().digest())))
        .toList();
  }

  /// Returns one hash of the file per algorithm, sorted by algorithm name.
  public static List<Hash> hashFile(Path file, Collection<String> algorithms) {
    if (Set.copyOf(algorithms).equals(Set.of("sha256"))) {
      return List.of(
          Hash.sha256(ExceptionTranslator.read(file, () -> FileDigests.of(file)).hash()));
    }
    FileHasher hasher = new FileHasher(algorithms);
    try (OutputStream out = hasher.wrap(OutputStream.nullOutputStream())) {
      long _ = Files.copy(file, out);
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
    return hasher.finish();
  }

  /// Throws unless the file matches one of the expected hashes. An empty list accepts any file.
  public static void verify(String displayName, Path file, List<Hash> expected) {
    requireAnyMatch(
        displayName, expected, hashFile(file, expected.stream().map(Hash::algorithm).toList()));
  }

  static void requireAnyMatch(String displayName, List<Hash> expected, List<Hash> actual) {
    if (!expected.isEmpty() && actual.stream().noneMatch(expected::contains)) {
      List<String> algorithms = expected.stream().map(Hash::algorithm).toList();
      throw new AsamanException(
          new Problem.HashMismatch(
              displayName,
              expected.stream().map(Hash::toString).toList(),
              actual.stream()
                  .filter(hash -> algorithms.contains(hash.algorithm()))
                  .map(Hash::toString)
                  .collect(Collectors.joining(", "))));
    }
  }

  /// Returns true if the file matches one of the hashes. Returns false for an empty list.
  public static boolean matchesAny(Path file, List<Hash> hashes) {
    return !hashes.isEmpty()
        && !Collections.disjoint(
            hashes, hashFile(file, hashes.stream().map(Hash::algorithm).distinct().toList()));
  }
}
