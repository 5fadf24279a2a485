package org.asaman.build.conda.cross;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.python.PythonInterpreter;

/// Builds Arm wheels on x86-64. The sandbox pretends to be an Arm machine, so packages need no
/// cross-compilation support. Build tools run natively; only Arm programs run in QEMU.
///
/// Edit with care: any change can alter the bytes of cross-built wheels.
record CrossBuildStrategy(LinuxTargetPlatform platform) implements NativeOrCrossBuildStrategy {

  @Override
  public Stream<String> translateRequirement(
      LinuxTargetPlatform packagePlatform, String requirement, boolean isTool) {
    CrossCompileCondaRequirements requirements =
        CrossCompileCondaRequirements.of(platform, requirement, isTool);
    return (packagePlatform == platform ? requirements.forTarget() : requirements.forBuildHost())
        .stream();
  }

  @Override
  public Digest buildUsrTree(
      MerkleTreeStore treeStore, List<UnpackedPackage> packages, String python) {
    return new CrossBuildRootfsAssembler(treeStore, platform).buildTree(packages, python);
  }

  @Override
  public String adaptRootfsFile(String name, String text) {
    return switch (name) {
      case "sitecustomize.py" ->
          text + "\n\n" + CrossBuildRootfsAssembler.readResource("disguise.py");
      case "hardening.specs" -> text + CrossBuildRootfsAssembler.readResource("processor.specs");
      case "rustc.sh" -> text.replace("x86-64-v2", "generic");
      default -> text;
    };
  }

  @Override
  public String addedFilesFingerprint() {
    return CrossBuildRootfsAssembler.HELPER_FILES.stream()
        .map(CrossBuildRootfsAssembler::readResource)
        .collect(Collectors.joining());
  }

  @Override
  public PythonInterpreter targetInterpreter(PythonInterpreter buildInterpreter) {
    return buildInterpreter.withPlatform(platform.toString(), platform.machine());
  }

  @Override
  public List<String> wrapCommand(List<String> command) {
    return Stream.concat(
            Stream.of("/usr/" + CrossBuildRootfsAssembler.DISGUISE_SCRIPT), command.stream())
        .toList();
  }

  @Override
  public List<String> emulatorCommand() {
    return List.of("/usr/" + CrossBuildRootfsAssembler.EMULATOR_SCRIPT);
  }

  @Override
  public Optional<String> loadTestPython() {
    return Optional.of("/usr/" + CrossBuildRootfsAssembler.TARGET_PYTHON);
  }

  /// Converts a library's x86-64 path to its Arm path, so that the library can be added to an Arm
  /// wheel. Of the libraries that asaman adds by default, only `libsndfile` has a different name on
  /// Arm.
  @Override
  public String adaptIncludedPath(String path) {
    return path.replace("/libsndfile_x86_64.so", "/libsndfile_arm64.so");
  }

  @Override
  public OnlyBinaryOptionValue onlyBinary(ProjectName project) {
    return new OnlyBinaryOptionValue(project, Optional.of(platform.toString()));
  }

  @Override
  public String describeFailure(String message) {
    return message + " (cross-compiling for " + platform + ")";
  }

  @Override
  public Optional<String> findPlatformMismatch(
      WheelName name, Path wheel, Collection<String> sdistBinaries) {
    return name.tags().stream()
        .filter(tag -> !tag.isAnyPlatform() && !tag.platform().matches(platform.wheelTagRegex()))
        .findFirst()
        .map(tag -> "the built wheel has the wrong platform tag " + tag.platform())
        .or(() -> X86MachineCodeDetector.detect(wheel, sdistBinaries, name.isForAnyPlatform()));
  }

  @Override
  public Optional<String> findBuildToolProblem(WheelName name) {
    return Optional.of("it has native code, but another build must run it on x86-64")
        .filter(_ -> !name.isForAnyPlatform());
  }
}
