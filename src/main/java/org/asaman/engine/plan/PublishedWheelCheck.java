package org.asaman.engine.plan;

import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.buildenv.resolver.BestWheelSelector;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.toolchain.python.SupportedTags;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.wheel.WheelName;

/// Checks that asaman's lock pins the published wheel that a sync would choose for an `only-binary`
/// package. The application's lock permits the wheels of all platforms, so its hashes cannot tell.
public record PublishedWheelCheck(BuildLock lock, RequirementLine line, DistributionFile wheel) {
  /// Checks what needs neither an index nor a Python: the name belongs to the hash, and has the
  /// lock's system and ABI.
  boolean isPlausible() {
    // A 32-bit Python on Linux reports the platform of its 64-bit kernel.
    boolean mayBe32Bit =
        lock.hermeticToolchain().isEmpty() && wheel.filename().matches(".*_(i686|armv7l)\\.whl");
    return wheel.isPermittedBy(line)
        && wheel.mayHaveAnyHash(line.hashesOf(wheel.filename()))
        && WheelName.tryParse(wheel.filename())
            .filter(name -> mayBe32Bit || lock.canProduce(name))
            .isPresent();
  }

  /// Throws unless the wheel fits its target, and the index has no permitted wheel that fits
  /// better.
  ///
  /// @param pythons those of this machine, the default first
  public void requireBest(
      PinFile file, Supplier<List<Interpreter>> pythons, Supplier<IndexClient> index) {
    Release release = WheelName.parse(wheel.filename()).release();
    List<BestWheelSelector> systems = systems(pythons).map(tags -> new BestWheelSelector(tags::all)).toList();
    if (systems.stream().noneMatch(system -> system.isCompatible(wheel))) {
      throw file.refuse(
          "the published " + wheel.filename() + " does not fit Python " + lock.target(),
          lock.hermeticToolchain().isPresent() ? "" : "verify on the kind of system that made this lock");
    }
    if (line.target() instanceof RequirementTarget.Named && line.files().isEmpty()) {
      requireListedName(file, release, index.get());
    }
    if (!hasAlternatives()) {
      return;
    }
    List<DistributionFile> candidates =
        Stream.concat(
                Stream.of(wheel),
                index.get().listFiles(release.name()).stream().filter(this::isAlternative))
            .toList();
    Function<BestWheelSelector, Stream<String>> best =
        system -> system.select(release, candidates).map(DistributionFile::filename).stream();
    if (systems.stream().flatMap(best).noneMatch(wheel.filename()::equals)) {
      throw new AsamanException(
          new Problem.StaleLock(
              file,
              "it takes the published %s, but %s fits better"
                  .formatted(
                      wheel.filename(), systems.stream().flatMap(best).findFirst().orElseThrow()),
              release.name().value()));
    }
  }

  /// A requirements file has hashes without names. Only the index can tell which name a hash has,
  /// as `--find-links` may offer the renamed wheel from the output folder.
  private void requireListedName(PinFile file, Release release, IndexClient index) {
    List<String> names =
        index.findProjectOnIndex(release.name()).stream()
            .flatMap(project -> project.files().stream())
            .filter(listed -> listed.hasAnyHash(wheel.hashes()))
            .map(DistributionFile::filename)
            .toList();
    if (!names.isEmpty() && !names.contains(wheel.filename())) {
      throw file.refuse(
          wheel.filename()
              + " is not a wheel of your index, which has this hash for "
              + names.getFirst());
    }
  }

  /// Without hashes, a better wheel may have been uploaded after the lock was made.
  private boolean hasAlternatives() {
    return line.target() instanceof RequirementTarget.Named && line.wheelHashes().size() > 1;
  }

  private boolean isAlternative(DistributionFile other) {
    return other.isPermittedBy(line) && (!line.files().isEmpty() || other.hasAnyHash(line.hashes()));
  }

  /// Returns the systems that the wheel may have been chosen for. A hermetic lock pins one. Any
  /// other lock is for a system like this machine, where a colleague may have another release of
  /// glibc or macOS.
  private Stream<SupportedTags> systems(Supplier<List<Interpreter>> pythons) {
    LockedInterpreter locked = lock.interpreter();
    if (lock.hermeticToolchain().isPresent()) {
      return Stream.of(
          SupportedTags.ofCPython(locked.name(), locked.platform(), lock.hermeticToolchain().get().glibcVersion()));
    }
    SupportedTags machine =
        pythons.get().stream()
            .filter(lock::isFor)
            .min(Comparator.comparing(python -> python.isFreeThreaded() != locked.freeThreaded()))
            .map(SupportedTags::of)
            .orElseGet(() -> SupportedTags.of(pythons.get().getFirst()).with(locked.name()));
    return Stream.concat(Stream.of(machine), machine.onEachRelease());
  }
}
