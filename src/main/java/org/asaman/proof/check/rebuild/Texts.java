package org.asaman.proof.check.rebuild;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.asaman.formats.archive.Limits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Printable;
import org.asaman.proof.compare.MachineCode;

/// The whole texts of a hosted wheel and of one that was made: a comparison tells only the first
/// differences of each.
final class Texts implements AutoCloseable {
  private static final long MOST_TEXT = 4L << 20;
  private static final long MOST_CODE = 256L << 20;
  private static final int MOST_CONTENT = 64 << 20;
  private static final int MOST_SHOWN = 200;

  private final Side hosted;
  private final Side made;

  Texts(Path hosted, Path made) {
    this.hosted = Side.of(hosted);
    this.made = Side.of(made);
  }

  private record Side(ZipArchive wheel, Map<String, ZipMember> members) {
    static Side of(Path file) {
      ZipArchive wheel = ZipArchive.open(file, Limits.DEFAULT);
      return new Side(
          wheel, wheel.members().stream().collect(Collectors.toMap(ZipMember::name, m -> m)));
    }
  }

  /// Empty for a member that is not there, or is longer than that.
  private static Optional<byte[]> bytes(Side side, String path, long most) {
    ZipMember found = side.members().get(path);
    if (found == null || found.size() > most) {
      return Optional.empty();
    }
    try (InputStream in = side.wheel().read(found)) {
      return Optional.of(in.readAllBytes());
    } catch (IOException e) {
      throw AsamanException.unreadable(path, e);
    }
  }

  /// Empty for what is no text, or a very long one.
  private static Optional<List<String>> lines(Side side, String path) {
    return bytes(side, path, MOST_TEXT)
        .map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1))
        .filter(text -> text.indexOf('\0') < 0)
        .map(text -> List.of(text.replace("\r\n", "\n").split("\n", -1)));
  }

  /// Whether both wheels have a member, and nothing but carriage returns differs in it.
  boolean sameLines(String path) {
    Optional<String> left = bytes(hosted, path, MOST_CONTENT).map(Texts::withoutReturns);
    return left.isPresent()
        && left.equals(bytes(made, path, MOST_CONTENT).map(Texts::withoutReturns));
  }

  private static String withoutReturns(byte[] content) {
    return new String(content, StandardCharsets.ISO_8859_1).replace("\r", "");
  }

  /// Whether one of both has a file plain and the other has the same packed with gzip. Nobody
  /// imports a packed module.
  boolean onlyPacked(String path) {
    String plain = path.replaceFirst("\\.gz$", "");
    return !plain.endsWith(".py")
        && (isPacked(hosted, made, plain) || isPacked(made, hosted, plain));
  }

  private static boolean isPacked(Side packed, Side other, String plain) {
    ZipMember member = packed.members().get(plain + ".gz");
    if (member == null
        || packed.members().containsKey(plain)
        || other.members().containsKey(plain + ".gz")) {
      return false;
    }
    try (InputStream in = new GZIPInputStream(packed.wheel().read(member))) {
      Digest content = Digest.of(in.readNBytes(MOST_CONTENT + 1));
      return bytes(other, plain, MOST_CONTENT).map(Digest::of).filter(content::equals).isPresent();
    } catch (IOException _) {
      return false;
    }
  }

  /// What the machine code of the hosted member has and that of the made one does not explain.
  List<String> unexplainedCode(String path) {
    return MachineCode.unexplained(
        bytes(hosted, path, MOST_CODE).orElse(new byte[0]),
        bytes(made, path, MOST_CODE).orElse(new byte[0]));
  }

  /// Whether all lines of the hosted member are in the made one, in the same order.
  boolean onlyLess(String path) {
    Optional<List<String>> left = lines(hosted, path);
    Optional<List<String>> right = lines(made, path);
    return left.isPresent() && right.isPresent() && more(left.get(), right.get()).isEmpty();
  }

  /// The first line that the hosted member has and the made one has not, as it can be shown.
  Optional<String> more(String path) {
    return lines(hosted, path)
        .flatMap(left -> lines(made, path).flatMap(right -> more(left, right)))
        .map(line -> new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8))
        .map(line -> Printable.of(Printable.cut(line.strip(), MOST_SHOWN)));
  }

  private static Optional<String> more(List<String> left, List<String> right) {
    Set<String> known = new HashSet<>(right);
    Optional<String> other =
        left.stream().filter(line -> !line.isBlank() && !known.contains(line)).findFirst();
    return other.isPresent() ? other : outOfOrder(left, right);
  }

  private static Optional<String> outOfOrder(List<String> left, List<String> right) {
    int at = 0;
    for (String line : left) {
      if (line.isBlank()) {
        continue;
      }
      while (at < right.size() && !right.get(at).equals(line)) {
        at++;
      }
      if (at++ == right.size()) {
        return Optional.of(line);
      }
    }
    return Optional.empty();
  }

  @Override
  public void close() {
    hosted.wheel().close();
    made.wheel().close();
  }
}
