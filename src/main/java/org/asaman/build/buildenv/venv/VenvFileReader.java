package org.asaman.build.buildenv.venv;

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
import org.apache.commons.io.function.IOPredicate;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.BuildToolWheel;

/// Supplies the file contents for a virtual environment, verified against their digests. Most files
/// are read directly from the wheels. Generated files, such as console scripts, are read from the
/// cache.
final class VenvFileReader implements AutoCloseable {
  private record OpenWheel(ZipArchive archive, Map<String, ZipMember> membersByName) {}

  private final DiskCacheStore store;
  private final String sitePackages;
  private final List<BuildToolWheel> wheels;
  private final Runnable restoreGeneratedFiles;
  private final Map<String, OpenWheel> openWheels = new HashMap<>();

  /// Creates a reader for the virtual environment that contains these wheels.
  ///
  /// @param restoreGeneratedFiles is called if a generated file, such as a console script, is
  ///   missing from the cache. It must recreate the file
  VenvFileReader(
      DiskCacheStore store,
      String sitePackages,
      List<BuildToolWheel> wheels,
      Runnable restoreGeneratedFiles) {
    this.store = store;
    this.sitePackages = sitePackages;
    this.wheels = wheels;
    this.restoreGeneratedFiles = restoreGeneratedFiles;
  }

  void copyTo(BuildEnvironment.Entry.File file, Path target) throws IOException {
    if (!readFromWheels(file, in -> copyIfDigestMatches(in, file.content(), target))) {
      restoreIfMissing(file);
      Files.copy(store.verifiedPath(file.content()), target);
    }
  }

  private static boolean copyIfDigestMatches(InputStream in, Digest expectedDigest, Path target)
      throws IOException {
    try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.CREATE_NEW)) {
      if (Digest.copyAndHash(in, out).equals(expectedDigest)) {
        return true;
      }
    }
    Files.delete(target);
    return false;
  }

  /// Adds every file of the environment to the cache as a separate blob.
  void cacheAllFiles(BuildEnvironment environment) {
    for (BuildEnvironment.Entry entry : environment.entries()) {
      if (entry instanceof BuildEnvironment.Entry.File file && !store.has(file.content())) {
        try {
          if (!readFromWheels(file, in -> store.put(in).equals(file.content()))) {
            restoreIfMissing(file);
          }
        } catch (IOException e) {
          throw store.ioError(e);
        }
      }
    }
  }

  private void restoreIfMissing(BuildEnvironment.Entry.File file) {
    if (!store.has(file.content())) {
      restoreGeneratedFiles.run();
    }
  }

  /// Searches the installed wheels for a file of the virtual environment, and passes its content to
  /// `consumer`. Several wheels may contain the same path, so the search continues until the
  /// consumer returns true.
  ///
  /// @return true if the consumer returned true
  private boolean readFromWheels(
      BuildEnvironment.Entry.File file, IOPredicate<InputStream> consumer) throws IOException {
    boolean isGenerated =
        !file.path().startsWith(sitePackages + "/")
            || (file.path().endsWith(".dist-info/RECORD") && store.has(file.content()));
    if (isGenerated) {
      return false;
    }
    String name = file.path().substring(sitePackages.length() + 1);
    // Opening a wheel is slow. First search the wheels that are already open, and those with a
    // likely name, such as the wheel `foo` for `foo/bar.py`.
    List<BuildToolWheel> searchOrder = new ArrayList<>(wheels);
    searchOrder.sort(
        Comparator.comparing(wheel ->
            !openWheels.containsKey(wheel.fileName())
                && !name.startsWith(wheel.name().value().replace('-', '_'))));
    for (BuildToolWheel tool : searchOrder) {
      OpenWheel wheel = openWheels.computeIfAbsent(tool.fileName(), _ -> openWheel(tool));
      ZipMember member = wheel.membersByName.get(name);
      if (member != null) {
        try (InputStream in = wheel.archive.read(member)) {
          if (consumer.test(in)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private OpenWheel openWheel(BuildToolWheel tool) {
    ZipArchive archive =
        ZipArchive.open(store.verifiedPath(tool.digest()), BuildToolInstaller.WHEEL_LIMITS);
    return new OpenWheel(archive, archive.regularFiles());
  }

  @Override
  public void close() {
    openWheels.values().forEach(wheel -> wheel.archive.close());
  }
}
