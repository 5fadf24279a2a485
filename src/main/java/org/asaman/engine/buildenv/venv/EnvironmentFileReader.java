package org.asaman.engine.buildenv.venv;

import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.commons.io.function.IOPredicate;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;

/// The contents of an environment's files: members of its wheels, or blobs that an installer made.
/// Each is checked against its digest.
final class EnvironmentFileReader implements AutoCloseable {
  private record OpenWheel(ZipArchive archive, Map<String, ZipMember> files) {}

  private final CacheStore store;
  private final String packages;
  private final List<BuildToolWheel> wheels;
  private final Runnable restore;
  private final Map<String, OpenWheel> open = new HashMap<>();

  /// @param restore makes the blobs again that the store has lost
  EnvironmentFileReader(CacheStore store, String packages, List<BuildToolWheel> wheels, Runnable restore) {
    this.store = store;
    this.packages = packages;
    this.wheels = wheels;
    this.restore = restore;
  }

  void write(BuildEnvironment.Entry.File file, Path target) throws IOException {
    if (!fromWheels(file, in -> copy(in, file.content(), target))) {
      require(file);
      Files.copy(store.path(file.content()), target);
    }
  }

  private static boolean copy(InputStream in, Digest wanted, Path target) throws IOException {
    try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.CREATE_NEW)) {
      if (Digest.copy(in, out).equals(wanted)) {
        return true;
      }
    }
    Files.delete(target);
    return false;
  }

  /// Makes a blob of each file.
  void store(BuildEnvironment environment) {
    for (BuildEnvironment.Entry entry : environment.entries()) {
      if (entry instanceof BuildEnvironment.Entry.File file && !store.has(file.content())) {
        try {
          if (!fromWheels(file, in -> store.put(in).equals(file.content()))) {
            require(file);
          }
        } catch (IOException e) {
          throw store.failed(e);
        }
      }
    }
  }

  private void require(BuildEnvironment.Entry.File file) {
    if (!store.has(file.content())) {
      restore.run();
    }
  }

  /// Offers the members at the file's path until one is taken. A wheel is opened only when the
  /// likelier ones lack the file.
  private boolean fromWheels(BuildEnvironment.Entry.File file, IOPredicate<InputStream> taker)
      throws IOException {
    boolean isGenerated =
        !file.path().startsWith(packages + "/")
            || (file.path().endsWith(".dist-info/RECORD") && store.has(file.content()));
    if (isGenerated) {
      return false;
    }
    String name = file.path().substring(packages.length() + 1);
    List<BuildToolWheel> likeliestFirst = new ArrayList<>(wheels);
    likeliestFirst.sort(
        Comparator.comparing(wheel ->
            !open.containsKey(wheel.fileName())
                && !name.startsWith(wheel.name().value().replace('-', '_'))));
    for (BuildToolWheel tool : likeliestFirst) {
      OpenWheel wheel = open.computeIfAbsent(tool.fileName(), _ -> open(tool));
      ZipMember member = wheel.files.get(name);
      if (member != null) {
        try (InputStream in = wheel.archive.read(member)) {
          if (taker.test(in)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private OpenWheel open(BuildToolWheel tool) {
    ZipArchive archive = ZipArchive.open(store.path(tool.digest()), BuildToolInstaller.LIMITS);
    return new OpenWheel(
        archive,
        archive.members().stream()
            .filter(ZipMember::isRegularFile)
            .collect(Collectors.toMap(ZipMember::name, Function.identity())));
  }

  @Override
  public void close() {
    open.values().forEach(wheel -> wheel.archive.close());
  }
}
