package org.asaman.check.input;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.GitLfsPointerDetector;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.snapshot.FileDigests;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.files.UnixFileOwnership;

/// The wheels in a folder, or in a requirements file that asaman generated.
///
/// @param location the folder or the requirements file
/// @param hint tells the user what to do about a missing wheel
/// @param byRelease the wheels of each release, which are opened and validated lazily
/// @param warnings a message for each ignored `.whl` file
/// @param needsNoBuildRecord matches wheels that are expected to have no `*.build.json` file, such
///   as those that asaman downloaded
public record AvailableWheelInventory(
    Path location,
    Hint hint,
    NavigableMap<Release, List<Supplier<CheckedWheel>>> byRelease,
    List<Message> warnings,
    Predicate<Path> needsNoBuildRecord) {
  /// A wheel with its size and hash.
  ///
  /// @param foreign true if another tool probably built the wheel, because it lacks the
  ///   `*.build.json` file that other wheels in the folder have
  /// @param readable true if the wheel's content is available; false if the wheel is known only
  ///   from a listing, such as a requirements file
  public record CheckedWheel(
      Path file,
      long size,
      Hash hash,
      boolean foreign,
      Optional<BuildRecord> buildRecord,
      boolean readable) {
    /// Creates a [CheckedWheel] from a known hash, for cases where the wheel file itself is not
    /// available.
    public static CheckedWheel withoutContent(
        Path file, long size, Hash hash, boolean foreign, Optional<BuildRecord> buildRecord) {
      return new CheckedWheel(file, size, hash, foreign, buildRecord, /* readable= */ false);
    }
  }

  public AvailableWheelInventory(Path location, Hint hint) {
    this(location, hint, new TreeMap<>(), new ArrayList<>(), _ -> false);
  }

  /// Lists the wheels in a folder, without opening them yet. A missing folder counts as empty.
  ///
  /// In a shared folder such as `/tmp`, each wheel must belong to a trusted user: the current user,
  /// root, or the owner of the requirements file.
  public static AvailableWheelInventory scan(
      Path folder, Path requirements, Predicate<Path> needsNoBuildRecord) {
    AvailableWheelInventory wheels =
        new AvailableWheelInventory(
            folder,
            Hint.of("build it with asaman, or pass the directory that contains it with `-w`"),
            new TreeMap<>(),
            new ArrayList<>(),
            needsNoBuildRecord);
    List<Path> wheelFiles = listWheels(folder);
    List<String> builtReleases =
        wheelFiles.stream()
            .filter(AvailableWheelInventory::hasRecord)
            .map(AvailableWheelInventory::releasePrefix)
            .toList();
    for (Path file : wheelFiles) {
      try {
        if (!Files.isRegularFile(file)) {
          // Reading a named pipe would block forever.
          throw new IllegalArgumentException("it is not a regular file");
        }
        boolean foreign =
            !builtReleases.isEmpty() && !hasRecord(file) && !needsNoBuildRecord.test(file);
        if (foreign && builtReleases.contains(releasePrefix(file))) {
          throw new IllegalArgumentException("asaman built another wheel of this release");
        }
        WheelName name = WheelName.of(file);
        Release release = name.release();
        wheels.add(release, () -> wheels.validate(file, requirements, release, foreign));
      } catch (IllegalArgumentException e) {
        wheels.warnings.add(
            Message.of("ignoring " + file)
                .withCause(String.valueOf(e.getMessage()))
                .withHints(Hint.of("move it out of the wheel directory, or delete it")));
      }
    }
    return wheels;
  }

  public static Path recordPath(Path wheel) {
    return wheel.resolveSibling(wheel.getFileName() + BuildRecord.SUFFIX);
  }

  public static boolean hasRecord(Path wheel) {
    return Files.isRegularFile(recordPath(wheel));
  }

  /// Returns the `name-version` prefix of a wheel's file name, in lower case.
  private static String releasePrefix(Path wheel) {
    String name = String.valueOf(wheel.getFileName()).toLowerCase(Locale.ROOT);
    return name.replaceFirst("^([^-]*-[^-]*)-.*", "$1");
  }

  /// Returns a copy with only the wheels that match the predicate. Wheels are normally opened
  /// lazily, but this method has to open all of them.
  public AvailableWheelInventory filter(BiPredicate<Release, CheckedWheel> predicate) {
    AvailableWheelInventory subset =
        new AvailableWheelInventory(location, hint, new TreeMap<>(), warnings, needsNoBuildRecord);
    for (Release release : byRelease.keySet()) {
      wheelsOf(release).stream()
          .filter(wheel -> predicate.test(release, wheel))
          .forEach(wheel -> subset.add(release, () -> wheel));
    }
    return subset;
  }

  /// Returns a copy without the wheels of the excluded releases. Opens no wheel.
  public AvailableWheelInventory without(Predicate<Release> isExcluded) {
    NavigableMap<Release, List<Supplier<CheckedWheel>>> remainingWheels = new TreeMap<>(byRelease);
    remainingWheels.keySet().removeIf(isExcluded);
    return new AvailableWheelInventory(
        location, hint, remainingWheels, warnings, needsNoBuildRecord);
  }

  public void add(Release release, Supplier<CheckedWheel> wheel) {
    byRelease.computeIfAbsent(release, _ -> new ArrayList<>()).add(wheel);
  }

  private static List<Path> listWheels(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".whl")).sorted().toList();
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (NotDirectoryException _) {
      throw AsamanException.badFile(
          folder,
          "expected a directory of wheels, but found a file",
          Hint.of("pass the directory that contains the wheels, or move this file away"));
    } catch (IOException e) {
      throw AsamanException.badFile(
          folder, "failed to list the directory", e, Hint.of("check its permissions"));
    }
  }

  /// Validates a wheel and computes its hash. Checks that:
  /// - the file has a trusted owner, since other users of this machine could plant a wheel
  /// - the wheel's metadata matches its file name
  /// - the wheel has the hash listed in its `*.build.json` file, if that file exists and
  ///   [#needsNoBuildRecord] does not exempt the wheel
  private CheckedWheel validate(Path file, Path requirements, Release release, boolean foreign) {
    UnixFileOwnership.requireTrusted(file, requirements);
    GitLfsPointerDetector.rejectPointer(file);
    try (ValidatedWheel wheel = ValidatedWheel.open(file, ArchiveLimits.DEFAULT)) {
      wheel.requireRelease(release.name(), release.version());
      Digest digest = FileDigests.of(file);
      Optional<BuildRecord> record =
          hasRecord(file) ? Optional.of(BuildRecord.read(recordPath(file))) : Optional.empty();
      Optional<BuildRecord> ownRecord =
          record.filter(buildRecord -> buildRecord.wheel().sha256().equals(digest.hash()));
      if (record.isPresent() && ownRecord.isEmpty() && !needsNoBuildRecord.test(file)) {
        throw AsamanException.badFile(
            file,
            Message.of("the file is not the wheel that asaman built")
                .withCause("its hash differs from the one in the .build.json file next to it")
                .withHints(
                    Hint.of("find out what changed it, since it may have been tampered with"),
                    Hint.of("then delete it and build it again with `asaman sync` (or `build`)")));
      }
      return new CheckedWheel(
          file,
          digest.size(),
          Hash.sha256(digest.hash()),
          foreign,
          ownRecord,
          /* readable= */ true);
    } catch (IOException e) {
      throw AsamanException.badFile(
          file, "failed to read the wheel", e, Hint.of("check its permissions"));
    }
  }

  /// Returns the versions of a project that have wheels, in ascending order.
  public List<Version> versions(ProjectName name) {
    return byRelease.keySet().stream()
        .filter(release -> release.name().equals(name))
        .map(Release::version)
        .toList();
  }

  /// Opens and returns the wheels for one package version.
  ///
  /// @throws AsamanException if a wheel is invalid
  public List<CheckedWheel> wheelsOf(Release release) {
    return byRelease.getOrDefault(release, List.of()).stream().map(Supplier::get).toList();
  }
}
