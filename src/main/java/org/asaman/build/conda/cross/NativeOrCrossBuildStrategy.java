package org.asaman.build.conda.cross;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.python.PythonInterpreter;

/// Defines the steps of a `--hermetic` build that differ when cross-compiling. The default methods
/// build for the host's own architecture, and [CrossBuildStrategy] overrides them.
public interface NativeOrCrossBuildStrategy {
  NativeOrCrossBuildStrategy NATIVE = new NativeOrCrossBuildStrategy() {};

  static NativeOrCrossBuildStrategy of(LinuxTargetPlatform target) {
    return target == LinuxTargetPlatform.BUILD_HOST ? NATIVE : new CrossBuildStrategy(target);
  }

  /// The file tree of a conda package.
  ///
  /// @param subdir the package's channel subdirectory, such as `linux-64` or `noarch`
  record UnpackedPackage(String subdir, Digest tree) {}

  /// Adapts a conda requirement to the given platform. For example, a cross-build replaces GCC with
  /// a cross-compiler. By default, the requirement is unchanged.
  ///
  /// @param isTool true if the requirement is known to be a program that the build runs, rather
  ///   than a library
  default Stream<String> translateRequirement(
      LinuxTargetPlatform packagePlatform, String requirement, boolean isTool) {
    return Stream.of(requirement);
  }

  /// Returns the conda requirements to install for a program that the build runs. For example, a
  /// cross-build installs a cross-compiler when GCC is required.
  ///
  /// @param packagePlatform the platform whose conda packages are being resolved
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

  /// Adapts one of the files that asaman adds to the sandbox, such as the `rustc.sh` wrapper, to
  /// the target platform. By default, returns the text unchanged.
  default String adaptRootfsFile(String name, String text) {
    return text;
  }

  /// Returns a fingerprint of the helper files that this strategy adds to the sandbox's `/usr`, for
  /// use in cache keys.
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

  /// Renames a file that the `include` setting adds to a wheel, to match the target CPU. For
  /// example, an Arm build turns `libsndfile_x86_64.so` into `libsndfile_arm64.so`.
  default String adaptIncludedPath(String path) {
    return path;
  }

  /// Returns the `--only-binary` entry that makes asaman download a project's wheel instead of
  /// building it. In a cross-build, the entry applies only to the target platform.
  default OnlyBinaryOptionValue onlyBinary(ProjectName project) {
    return OnlyBinaryOptionValue.of(project);
  }

  /// Returns the hint shown after a failed build: use the published wheel with `--only-binary`.
  default Hint onlyBinaryHint(ProjectName project) {
    return SdistFinder.onlyBinaryHint(onlyBinary(project).toString());
  }

  /// Returns the message to show for a failed build. Cross-builds override this method to add the
  /// target platform.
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
