package org.asaman.engine.build.output;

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
import org.asaman.engine.host.files.FileOwnership;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.LfsPointer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelName;

/// The wheels whose hashes can be listed: those in a folder, or those that a generated file lists.
///
/// @param place what they are found in
/// @param hint what to do about one that is missing
/// @param byRelease looked into when they are asked for
/// @param passedOver sentences on files that end in .whl and are not named like wheels
/// @param fetched knows the own wheels that have no record
public record WheelFolder(
    Path place,
    String hint,
    NavigableMap<Release, List<Supplier<Checked>>> byRelease,
    List<String> passedOver,
    Predicate<Path> fetched) {
  /// A wheel whose content agrees with its name.
  ///
  /// @param foreign whether it has no build record, though other wheels of its folder have one
  /// @param readable false if only its facts are known, as from a verified file or a plan
  public record Checked(
      Path file,
      long size,
      Hash hash,
      boolean foreign,
      Optional<BuildRecord> buildRecord,
      boolean readable) {
    /// Describes a wheel whose file is not available for reading.
    public static Checked withoutContent(
        Path file, long size, Hash hash, boolean foreign, Optional<BuildRecord> buildRecord) {
      return new Checked(file, size, hash, foreign, buildRecord, /* readable= */ false);
    }
  }

  public WheelFolder(Path place, String hint) {
    this(place, hint, new TreeMap<>(), new ArrayList<>(), _ -> false);
  }

  /// The wheels in a folder, by what their names say; one is opened when it is asked for. A folder
  /// that is not there holds none.
  ///
  /// @param requirements what the wheels are for: they may belong to its owner too
  public static WheelFolder in(Path folder, Path requirements, Predicate<Path> fetched) {
    WheelFolder wheels =
        new WheelFolder(
            folder,
            "build it with asaman, or name the folder with -w",
            new TreeMap<>(),
            new ArrayList<>(),
            fetched);
    List<Path> all = files(folder);
    List<String> built =
        all.stream().filter(WheelFolder::hasRecord).map(WheelFolder::release).toList();
    for (Path file : all) {
      try {
        if (!Files.isRegularFile(file)) {
          throw new IllegalArgumentException("it is not a file"); // a pipe would never end
        }
        boolean foreign = !built.isEmpty() && !hasRecord(file) && !fetched.test(file);
        if (foreign && built.contains(release(file))) {
          throw new IllegalArgumentException("asaman built another wheel of this release");
        }
        WheelName name = WheelName.of(file);
        Release release = name.release();
        wheels.add(release, () -> check(file, requirements, release, foreign));
      } catch (IllegalArgumentException e) {
        wheels.passedOver.add(file + " is ignored: " + e.getMessage());
      }
    }
    return wheels;
  }

  public static Path record(Path wheel) {
    return wheel.resolveSibling(wheel.getFileName() + BuildRecord.SUFFIX);
  }

  public static boolean hasRecord(Path wheel) {
    return Files.isRegularFile(record(wheel));
  }

  /// The start of a wheel's name: project and version.
  private static String release(Path wheel) {
    String name = String.valueOf(wheel.getFileName()).toLowerCase(Locale.ROOT);
    return name.replaceFirst("^([^-]*-[^-]*)-.*", "$1");
  }

  /// The same folder with only some wheels of each release.
  public WheelFolder only(BiPredicate<Release, Checked> wanted) {
    WheelFolder part = new WheelFolder(place, hint, new TreeMap<>(), passedOver, fetched);
    byRelease
        .keySet()
        .forEach(release ->
            of(release).stream()
                .filter(wheel -> wanted.test(release, wheel))
                .forEach(wheel -> part.add(release, () -> wheel)));
    return part;
  }

  /// The same folder without the wheels of some releases, which are not opened.
  public WheelFolder without(Predicate<Release> unwanted) {
    NavigableMap<Release, List<Supplier<Checked>>> rest = new TreeMap<>(byRelease);
    rest.keySet().removeIf(unwanted);
    return new WheelFolder(place, hint, rest, passedOver, fetched);
  }

  public void add(Release release, Supplier<Checked> wheel) {
    byRelease.computeIfAbsent(release, _ -> new ArrayList<>()).add(wheel);
  }

  private static List<Path> files(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".whl")).sorted().toList();
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (NotDirectoryException _) {
      throw AsamanException.badFile(folder, "not a folder", "");
    } catch (IOException _) {
      throw AsamanException.badFile(folder, "cannot be listed", "check who may read it");
    }
  }

  /// A wheel that is what its name says and agrees with itself, and that nobody slipped in.
  private static Checked check(Path file, Path requirements, Release release, boolean foreign) {
    FileOwnership.requireTrusted(file, requirements);
    LfsPointer.rejectPointer(file);
    try (ValidatedWheel wheel = ValidatedWheel.open(file, ArchiveLimits.DEFAULT)) {
      wheel.checkRequested(release.name(), release.version());
      Digest digest = Digest.ofFile(file);
      Optional<BuildRecord> record =
          Optional.of(file)
              .filter(WheelFolder::hasRecord)
              .map(WheelFolder::record)
              .map(BuildRecord::read);
      if (record.filter(claim -> !claim.wheel().sha256().equals(digest.hash())).isPresent()) {
        throw AsamanException.badFile(
            file,
            "is not the wheel that asaman built (its build record differs)",
            "build it again");
      }
      return new Checked(
          file, digest.size(), Hash.sha256(digest.hash()), foreign, record, /* readable= */ true);
    } catch (IOException _) {
      throw AsamanException.badFile(file, "cannot be read", "check who may read it");
    }
  }

  /// The versions of a project that there are wheels of, in their order.
  public List<Version> versions(ProjectName name) {
    return byRelease.keySet().stream()
        .filter(release -> release.name().equals(name))
        .map(Release::version)
        .toList();
  }

  /// The wheels of exactly this version.
  ///
  /// @throws AsamanException if one of them is refused
  public List<Checked> of(Release release) {
    return byRelease.getOrDefault(release, List.of()).stream().map(Supplier::get).toList();
  }
}
