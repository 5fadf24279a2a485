package org.asaman.proof.check.content;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.asaman.formats.archive.Limits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.problem.AsamanException;
import org.asaman.proof.model.Finding;

/// The files of an open wheel.
public final class WheelFiles implements AutoCloseable {
  private static final int MOST_BYTES = 64 << 20;

  private final ZipArchive archive;
  private final TreeMap<String, ZipMember> members = new TreeMap<>();

  public WheelFiles(Path wheel) {
    this(wheel, Limits.DEFAULT);
  }

  WheelFiles(Path wheel, Limits limits) {
    archive = ZipArchive.open(wheel, limits);
    archive.members().stream()
        .filter(member -> !member.directory())
        .forEach(member -> members.put(member.name(), member));
  }

  public Stream<String> paths() {
    return members.keySet().stream();
  }

  public boolean has(String path) {
    return members.containsKey(path);
  }

  /// Whether any file is below a folder, which is given with its last slash.
  public boolean hasFolder(String folder) {
    String next = members.ceilingKey(folder);
    return next != null && next.startsWith(folder);
  }

  public boolean isLink(String path) {
    ZipMember member = members.get(path);
    return member != null && member.symlink();
  }

  /// The `.dist-info` folders, each with its slash.
  public List<String> infoFolders() {
    return paths()
        .filter(Finding::isInfo)
        .map(path -> path.substring(0, path.indexOf('/') + 1))
        .distinct()
        .toList();
  }

  /// Empty if the file is missing or larger than 64 MiB.
  public Optional<byte[]> bytes(String path) {
    return bytes(path, MOST_BYTES);
  }

  public Optional<byte[]> bytes(String path, long most) {
    ZipMember member = members.get(path);
    if (member == null || member.size() > most) {
      return Optional.empty();
    }
    try (InputStream in = archive.read(member)) {
      return Optional.of(in.readAllBytes());
    } catch (IOException e) {
      throw AsamanException.unreadable(path, e);
    }
  }

  /// Empty if the file is missing, is no gzip file, or holds more than 64 MiB.
  public Optional<byte[]> gunzipped(String path) {
    ZipMember member = members.get(path);
    if (member == null) {
      return Optional.empty();
    }
    try (InputStream packed = archive.read(member);
        InputStream in = new GZIPInputStream(packed)) {
      return Optional.of(in.readNBytes(MOST_BYTES + 1)).filter(bytes -> bytes.length <= MOST_BYTES);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  public InputStream open(String path) {
    return archive.read(Objects.requireNonNull(members.get(path)));
  }

  /// The first bytes of a file that exists.
  byte[] head(String path, int length) {
    try (InputStream in = open(path)) {
      return in.readNBytes(length);
    } catch (IOException e) {
      throw AsamanException.unreadable(path, e);
    }
  }

  public Fingerprint fingerprint(String path) {
    try (InputStream in = open(path)) {
      return Fingerprint.of(in);
    } catch (IOException e) {
      throw AsamanException.unreadable(path, e);
    }
  }

  @Override
  public void close() {
    archive.close();
  }
}
