package org.asaman.host.cache;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.commons.io.function.Uncheck;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.snapshot.UnixFileStat;

/// Keeps facts about the files of a folder, such as their hashes, so that a later run need not read
/// the files. A fact holds while the file has the same inode, size and ctime. A write changes the
/// ctime, unless it goes through an open memory mapping, and no program can set it back.
public final class FileFactCache {
  private record Fact(long inode, long size, long ctime, String text) {
    boolean describes(UnixFileStat stat) {
      return inode == stat.inode() && size == stat.size() && ctime == stat.ctime();
    }
  }

  private final DiskCacheStore store;
  private final Digest key;
  private final Map<String, Fact> saved = new HashMap<>();

  /// The facts that this run has used or learned. Only these are saved, so deleted files drop out.
  private final Map<String, Fact> current = new ConcurrentHashMap<>();

  /// The files for which [#find] had no fact, and whose ctime would reveal a write after that call.
  private final Map<String, UnixFileStat> awaited = new ConcurrentHashMap<>();

  private volatile boolean hasNewFacts;

  /// @param kind what the facts say, such as `hashes`
  public FileFactCache(DiskCacheStore store, String kind, Path folder) {
    this.store = store;
    this.key = Digest.ofLines("file facts 3", kind, PathCanonicalizer.of(folder).toString());
    store.findValue(key).ifPresent(bytes -> Uncheck.run(() -> load(bytes)));
  }

  private void load(byte[] bytes) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    while (in.available() > 0) {
      String name = in.readUTF();
      String text = new String(in.readNBytes(in.readInt()), UTF_8);
      saved.put(name, new Fact(in.readLong(), in.readLong(), in.readLong(), text));
    }
  }

  /// Returns the fact about a file, and calls `reader` only if the file may have changed. If
  /// `reader` returns empty, the next run calls it again.
  public Optional<String> get(Path file, Function<Path, Optional<String>> reader) {
    String name = String.valueOf(file.getFileName());
    return find(name, ExceptionTranslator.read(file, () -> UnixFileStat.of(file.toRealPath())))
        .or(() -> {
          Optional<String> text = reader.apply(file);
          text.ifPresent(fact -> put(name, fact));
          return text;
        });
  }

  /// Returns the fact about an unchanged file. Call this before you read the file for [#put].
  public Optional<String> find(String name, UnixFileStat stat) {
    Fact fact = current.getOrDefault(name, saved.get(name));
    if (fact != null && fact.describes(stat)) {
      current.put(name, fact);
      return Optional.of(fact.text());
    }
    if (stat.revealsNextWrite()) {
      awaited.put(name, stat);
    } else {
      awaited.remove(name);
    }
    return Optional.empty();
  }

  /// Keeps a fact that [#find] lacked.
  public void put(String name, String text) {
    UnixFileStat stat = awaited.remove(name);
    if (stat != null) {
      current.put(name, new Fact(stat.inode(), stat.size(), stat.ctime(), text));
      hasNewFacts = true;
    }
  }

  /// Writes the facts to the cache, if this run has learned any.
  public void save() {
    if (!hasNewFacts) {
      return;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    current.forEach((name, fact) ->
        Uncheck.run(() -> {
          byte[] text = fact.text().getBytes(UTF_8);
          out.writeUTF(name);
          out.writeInt(text.length);
          out.write(text);
          out.writeLong(fact.inode());
          out.writeLong(fact.size());
          out.writeLong(fact.ctime());
        }));
    store.putValue(key, bytes.toByteArray());
  }
}
