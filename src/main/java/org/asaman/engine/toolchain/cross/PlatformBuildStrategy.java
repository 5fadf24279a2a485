package org.asaman.engine.toolchain.cross;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;

/// How the builder makes hermetic wheels for a platform. The defaults are those for its own
/// platform, and [CrossBuildStrategy] has those for another.
public interface PlatformBuildStrategy {
  PlatformBuildStrategy NATIVE = new PlatformBuildStrategy() {};

  static PlatformBuildStrategy of(Platform target) {
    return target == Platform.BUILD_HOST ? NATIVE : new CrossBuildStrategy(target);
  }

  /// The files of a conda package.
  ///
  /// @param folder the one of conda-forge that it is from
  record Unpacked(String folder, Digest files) {}

  /// The platforms whose conda packages a root has, the target first.
  default List<Platform> platforms() {
    return List.of(Platform.BUILD_HOST);
  }

  /// What stands for a requirement of a native build among the packages of one of those platforms.
  ///
  /// @param isTool false for a library, and for what may be either
  default Stream<String> requirements(Platform side, String requirement, boolean isTool) {
    return Stream.of(requirement);
  }

  /// Like [#requirements], for a program that runs during the build.
  default Stream<String> toolRequirements(Platform side, String requirement) {
    return requirements(side, requirement, /* isTool= */ true);
  }

  /// Puts the packages of a root into one folder, which becomes its `/usr`.
  ///
  /// @param python its minor version
  default Digest prefix(MerkleTreeStore folders, List<Unpacked> packages, String python) {
    return packages.stream().map(Unpacked::files).reduce(folders::merge).orElseThrow();
  }

  /// One of asaman's own files in a root, as it is for this platform.
  default String rootFile(String name, String text) {
    return text;
  }

  /// Changes with each file that [#prefix] adds.
  default String additions() {
    return "";
  }

  /// The Python that the wheels are for, given the one that builds them.
  default Interpreter target(Interpreter builder) {
    return builder;
  }

  /// The command that runs a step of a build in its root.
  default List<String> command(List<String> words) {
    return words;
  }

  /// The emulator that starts the target's programs, if they need one.
  default List<String> emulator() {
    return List.of();
  }

  /// The program that loads the target's wheels, if that is not the Python that builds them.
  default Optional<String> loadingPython() {
    return Optional.empty();
  }

  /// Where a file of the setting `include` goes.
  default String includedPath(String path) {
    return path;
  }

  /// A package, as `--only-binary` names it to get around a failed build.
  default OnlyBinary onlyBinary(ProjectName project) {
    return OnlyBinary.of(project);
  }

  /// The advice to get around such a build.
  default String takeWheel(ProjectName project) {
    return SdistFinder.takeWheel(onlyBinary(project).toString());
  }

  /// What happened to a build that failed.
  default String failure(String what) {
    return what;
  }

  /// Why a wheel is not for the target, though its build ended well.
  ///
  /// @param copied the machine code that its sdist already has
  default Optional<String> fault(WheelName name, Path wheel, Collection<String> copied) {
    return Optional.empty();
  }

  /// Why no build can use a tool that was built like this.
  default Optional<String> faultAsTool(WheelName name) {
    return Optional.empty();
  }
}
