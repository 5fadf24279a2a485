package org.asaman.engine.environment;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.engine.store.Store;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;

/// The contents of an environment's files: members of its wheels, or blobs that an installer made.
/// Each is checked against its digest.
final class ToolFiles implements AutoCloseable {
  private record Member(ZipArchive wheel, ZipMember entry) {}

  private final Store store;
  private final String packages;
  private final List<ToolWheel> wheels;
  private final Runnable restore;
  private final List<ZipArchive> open = new ArrayList<>();
  private final Map<String, List<Member>> members = new HashMap<>();

  /// @param restore makes the blobs again that the store has lost
  ToolFiles(Store store, String packages, List<ToolWheel> wheels, Runnable restore) {
    this.store = store;
    this.packages = packages;
    this.wheels = wheels;
    this.restore = restore;
  }

  void write(Environment.Entry.File file, Path target) throws IOException {
    for (Member member : candidates(file)) {
      try (InputStream in = member.wheel.read(member.entry);
          OutputStream out = Files.newOutputStream(target, StandardOpenOption.CREATE_NEW)) {
        if (Digest.copy(in, out).equals(file.content())) {
          return;
        }
      }
      Files.delete(target);
    }
    require(file);
    Files.copy(store.path(file.content()), target);
  }

  /// Makes a blob of each file.
  void store(Environment environment) {
    for (Environment.Entry entry : environment.entries()) {
      if (entry instanceof Environment.Entry.File file && !store.has(file.content())) {
        for (Member member : candidates(file)) {
          try (InputStream in = member.wheel.read(member.entry)) {
            Digest _ = store.put(in);
          } catch (IOException e) {
            throw store.failed(e);
          }
        }
        require(file);
      }
    }
  }

  private void require(Environment.Entry.File file) {
    if (!store.has(file.content())) {
      restore.run();
    }
  }

  private List<Member> candidates(Environment.Entry.File file) {
    while (open.size() < wheels.size()) {
      ZipArchive wheel =
          ZipArchive.open(store.path(wheels.get(open.size()).digest()), ToolInstaller.LIMITS);
      open.add(wheel);
      for (ZipMember entry : wheel.members()) {
        if (entry.regular()) {
          members
              .computeIfAbsent(packages + "/" + entry.name(), _ -> new ArrayList<>())
              .add(new Member(wheel, entry));
        }
      }
    }
    return members.getOrDefault(file.path(), List.of());
  }

  @Override
  public void close() {
    open.forEach(ZipArchive::close);
  }
}
