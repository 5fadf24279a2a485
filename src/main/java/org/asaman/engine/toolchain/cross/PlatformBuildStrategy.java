package org.asaman.engine.toolchain.cross;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.config.OnlyBinaryEntry;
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

  /// Returns the platforms to install conda packages for: the target, followed in a cross-build by
  /// the build machine's platform.
  default List<LinuxTargetPlatform> platforms() {
    return List.of(LinuxTargetPlatform.BUILD_HOST);
  }

  /// Returns the conda requirements that replace `requirement` on `packagePlatform`. For example, a
  /// cross-build replaces GCC with a cross-compiler.
  ///
  /// @param isTool true for a program that runs during the build; false for a library, or if
  ///   unknown
  default Stream<String> translateRequirement(
      LinuxTargetPlatform packagePlatform, String requirement, boolean isTool) {
    return Stream.of(requirement);
  }

  /// Returns the conda requirements that provide a program such as GCC on `packagePlatform`. For
  /// example, a cross-build needs a cross-compiler instead of plain GCC.
  default Stream<String> translateToolRequirement(
      LinuxTargetPlatform packagePlatform, String requirement) {
    return translateRequirement(packagePlatform, requirement, /* isTool= */ true);
  }

  /// Merges the packages into the tree that becomes `/usr` in the rootfs.
  ///
  /// @param python the Python version, such as `3.14`
  default Digest buildUsrTree(
      MerkleTreeStore treeStore, List<UnpackedPackage> packages, String python) {
    return packages.stream().map(UnpackedPackage::tree).reduce(treeStore::merge).orElseThrow();
  }

  /// Adapts the text of a sandbox helper file, such as `rustc.sh`, to the target platform.
  default String adaptRootfsFile(String name, String text) {
    return text;
  }

  /// Returns text for a cache key that changes whenever a helper file added by [#buildUsrTree]
  /// changes.
  default String addedFilesFingerprint() {
    return "";
  }

  /// Returns the interpreter that the wheels target, given the one that runs the build.
  default PythonInterpreter targetInterpreter(PythonInterpreter buildInterpreter) {
    return buildInterpreter;
  }

  /// Returns the command to run in the sandbox. A cross-build prepends a script that makes the
  /// machine look like Arm.
  default List<String> wrapCommand(List<String> command) {
    return command;
  }

  /// Returns the command prefix that runs a target program in an emulator; empty for a native
  /// build.
  default List<String> emulatorCommand() {
    return List.of();
  }

  /// Returns the path of the Python that test-imports cross-built wheels. Empty for a native build,
  /// which uses the build's Python.
  default Optional<String> loadTestPython() {
    return Optional.empty();
  }

  /// Adapts a file path inside the wheel to the target architecture. The path comes from the
  /// `include` setting, which adds files to a wheel.
  default String adaptIncludedPath(String path) {
    return path;
  }

  /// Returns the `--only-binary` value that avoids building `project` for the target platform.
  default OnlyBinaryEntry onlyBinary(ProjectName project) {
    return OnlyBinaryEntry.of(project);
  }

  /// Returns the hint shown after a failed build: use the published wheel with `--only-binary`.
  default String onlyBinaryHint(ProjectName project) {
    return SdistFinder.onlyBinaryHint(onlyBinary(project).toString());
  }

  /// Returns a build failure message, which for a cross-build also names the target platform.
  default String describeFailure(String message) {
    return message;
  }

  /// Returns an error message if a built wheel has a tag or native code for the wrong platform.
  ///
  /// @param sdistBinaries the native files in the wheel that came prebuilt in the sdist
  default Optional<String> findPlatformMismatch(
      WheelName name, Path wheel, Collection<String> sdistBinaries) {
    return Optional.empty();
  }

  /// Returns an error message if this wheel cannot serve as a build requirement. For example, an
  /// Arm wheel cannot run on the x86-64 build machine.
  default Optional<String> findBuildToolProblem(WheelName name) {
    return Optional.empty();
  }
}
