package org.asaman.engine.toolchain.cross;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;

/// The parts of a hermetic build that depend on the target platform. The default methods implement
/// a native build, and [CrossBuildStrategy] overrides them for a cross-build.
public interface PlatformBuildStrategy {
  PlatformBuildStrategy NATIVE = new PlatformBuildStrategy() {};

  static PlatformBuildStrategy of(LinuxTargetPlatform target) {
    return target == LinuxTargetPlatform.BUILD_HOST ? NATIVE : new CrossBuildStrategy(target);
  }

  /// The file tree of a conda package.
  ///
  /// @param subdir the package's channel subdirectory, such as `linux-64` or `noarch`
  record UnpackedPackage(String subdir, Digest tree) {}

  /// Returns the platforms whose conda packages go into the rootfs, with the target platform first.
  default List<LinuxTargetPlatform> platforms() {
    return List.of(LinuxTargetPlatform.BUILD_HOST);
  }

  /// Translates a conda requirement of a native build into the requirements to solve on one of
  /// [#platforms].
  ///
  /// @param isTool true for a program that runs during the build; false for a library, or if
  ///   unknown
  default Stream<String> translateRequirement(
      LinuxTargetPlatform packagePlatform, String requirement, boolean isTool) {
    return Stream.of(requirement);
  }

  /// Like [#translateRequirement], for a program that runs during the build.
  default Stream<String> translateToolRequirement(LinuxTargetPlatform packagePlatform, String requirement) {
    return translateRequirement(packagePlatform, requirement, /* isTool= */ true);
  }

  /// Merges the packages into the tree that becomes `/usr` in the rootfs.
  ///
  /// @param python the Python version, such as `3.14`
  default Digest buildUsrTree(
      MerkleTreeStore treeStore, List<UnpackedPackage> packages, String python) {
    return packages.stream().map(UnpackedPackage::tree).reduce(treeStore::merge).orElseThrow();
  }

  /// Adapts the text of a file that asaman adds to the rootfs, such as `rustc.sh`, to the target
  /// platform.
  default String adaptRootfsFile(String name, String text) {
    return text;
  }

  /// Returns the concatenated contents of the files that [#buildUsrTree] adds, for use in a cache
  /// key.
  default String addedFilesFingerprint() {
    return "";
  }

  /// Returns the interpreter that the wheels target, given the one that runs the build.
  default Interpreter targetInterpreter(Interpreter buildInterpreter) {
    return buildInterpreter;
  }

  /// Prepends any launcher that a build command needs inside the rootfs.
  default List<String> wrapCommand(List<String> command) {
    return command;
  }

  /// Returns the command prefix that runs a target program in an emulator; empty for a native
  /// build.
  default List<String> emulatorCommand() {
    return List.of();
  }

  /// Returns the path of the Python that test-loads built wheels, if it differs from the one that
  /// builds them.
  default Optional<String> loadTestPython() {
    return Optional.empty();
  }

  /// Adapts a destination path from the `include` setting to the target platform.
  default String adaptIncludedPath(String path) {
    return path;
  }

  /// Returns the `--only-binary` value that avoids building `project` for the target platform.
  default OnlyBinary onlyBinary(ProjectName project) {
    return OnlyBinary.of(project);
  }

  /// Returns the hint to use the published wheel of a project whose build failed.
  default String onlyBinaryHint(ProjectName project) {
    return SdistFinder.onlyBinaryHint(onlyBinary(project).toString());
  }

  /// Returns a build failure message, which for a cross-build also names the target platform.
  default String describeFailure(String message) {
    return message;
  }

  /// Returns the reason, if any, why a successfully built wheel does not fit the target platform.
  ///
  /// @param sdistBinaries the native files in the wheel that came prebuilt in the sdist
  default Optional<String> findPlatformMismatch(
      WheelName name, Path wheel, Collection<String> sdistBinaries) {
    return Optional.empty();
  }

  /// Returns the reason, if any, why a wheel built with this strategy cannot be a build requirement
  /// of another package.
  default Optional<String> findBuildToolProblem(WheelName name) {
    return Optional.empty();
  }
}
