package org.asaman.engine.index;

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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;

/// Computes the hashes of files, and compares them with what is expected.
public final class FileHasher {
  /// All that a requirements file may use.
  static final List<String> ALGORITHMS = List.of("sha256", "sha384", "sha512");

  private final SortedMap<String, MessageDigest> digests = new TreeMap<>();

  FileHasher(Collection<String> algorithms) {
    algorithms.forEach(name -> digests.computeIfAbsent(name, Digest::by));
  }

  /// Hashes what is written to a stream.
  OutputStream watch(OutputStream target) {
    OutputStream out = target;
    for (MessageDigest digest : digests.values()) {
      out = new DigestOutputStream(out, digest);
    }
    return out;
  }

  /// Returns the hashes of what was written, and starts anew.
  List<Hash> finish() {
    return digests.entrySet().stream()
        .map(one -> new Hash(one.getKey(), HexFormat.of().formatHex(one.getValue().digest())))
        .toList();
  }

  /// One hash by each of the algorithms, in their order.
  public static List<Hash> of(Path file, Collection<String> algorithms) {
    FileHasher hashes = new FileHasher(algorithms);
    try (OutputStream all = hashes.watch(OutputStream.nullOutputStream())) {
      long _ = Files.copy(file, all);
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
    return hashes.finish();
  }

  /// Refuses a file unless it has one of the expected hashes; without any there is nothing to
  /// check.
  public static void check(String shown, Path file, List<Hash> expected) {
    requireAny(shown, expected, of(file, expected.stream().map(Hash::algorithm).toList()));
  }

  static void requireAny(String shown, List<Hash> expected, List<Hash> actual) {
    if (!expected.isEmpty() && actual.stream().noneMatch(expected::contains)) {
      List<String> algorithms = expected.stream().map(Hash::algorithm).toList();
      throw new AsamanException(
          new Problem.HashMismatch(
              shown,
              expected.stream().map(Hash::toString).toList(),
              actual.stream()
                  .filter(hash -> algorithms.contains(hash.algorithm()))
                  .map(Hash::toString)
                  .collect(Collectors.joining(", "))));
    }
  }

  /// Whether a file has one of these hashes.
  public static boolean hasAny(Path file, List<Hash> hashes) {
    return !hashes.isEmpty()
        && !Collections.disjoint(
            hashes, of(file, hashes.stream().map(Hash::algorithm).distinct().toList()));
  }
}
