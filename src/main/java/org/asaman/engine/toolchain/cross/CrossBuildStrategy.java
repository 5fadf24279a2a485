package org.asaman.engine.toolchain.cross;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;

/// Builds Arm wheels on x86-64 in a rootfs that pretends to be an Arm machine, so packages need no
/// cross-compilation support. Build tools run natively, and only the programs that a build compiles
/// run in QEMU.
///
/// A change here can change the bytes of hermetic wheels.
record CrossBuildStrategy(LinuxTargetPlatform platform) implements PlatformBuildStrategy {
  @Override
  public List<LinuxTargetPlatform> platforms() {
    return List.of(platform, LinuxTargetPlatform.BUILD_HOST);
  }

  @Override
  public Stream<String> translateRequirement(
      LinuxTargetPlatform packagePlatform, String requirement, boolean isTool) {
    CrossBuildRequirements requirements = CrossBuildRequirements.of(platform, requirement, isTool);
    return (packagePlatform == platform ? requirements.forTarget() : requirements.forBuilder())
        .stream();
  }

  @Override
  public Digest buildUsrTree(
      MerkleTreeStore treeStore, List<UnpackedPackage> packages, String python) {
    return new CrossBuildLayout(treeStore, platform).buildTree(packages, python);
  }

  @Override
  public String adaptRootfsFile(String name, String text) {
    return switch (name) {
      case "sitecustomize.py" -> text + "\n\n" + CrossBuildLayout.readResource("disguise.py");
      case "hardening.specs" -> text + CrossBuildLayout.readResource("processor.specs");
      case "rustc.sh" -> text.replace("x86-64-v2", "generic");
      default -> text;
    };
  }

  @Override
  public String addedFilesFingerprint() {
    return CrossBuildLayout.HELPER_FILES.stream()
        .map(CrossBuildLayout::readResource)
        .collect(Collectors.joining());
  }

  @Override
  public Interpreter targetInterpreter(Interpreter buildInterpreter) {
    return buildInterpreter.withPlatform(platform.toString(), platform.machine());
  }

  @Override
  public List<String> wrapCommand(List<String> command) {
    return Stream.concat(Stream.of("/usr/" + CrossBuildLayout.DISGUISE_SCRIPT), command.stream())
        .toList();
  }

  @Override
  public List<String> emulatorCommand() {
    return List.of("/usr/" + CrossBuildLayout.EMULATOR_SCRIPT);
  }

  @Override
  public Optional<String> loadTestPython() {
    return Optional.of("/usr/" + CrossBuildLayout.TARGET_PYTHON);
  }

  /// Renames soundfile's library, the only path in asaman's default settings that contains an
  /// architecture name.
  @Override
  public String adaptIncludedPath(String path) {
    return path.replace("/libsndfile_x86_64.so", "/libsndfile_arm64.so");
  }

  @Override
  public OnlyBinary onlyBinary(ProjectName project) {
    return new OnlyBinary(project, Optional.of(platform.toString()));
  }

  @Override
  public String describeFailure(String message) {
    return "cannot be cross-built for " + platform + ": " + message;
  }

  @Override
  public Optional<String> findPlatformMismatch(
      WheelName name, Path wheel, Collection<String> sdistBinaries) {
    return name.tags().stream()
        .filter(tag -> !tag.isAnyPlatform() && !tag.platform().matches(platform.wheelTagRegex()))
        .findFirst()
        .map(tag -> "its wheel has the tag " + tag.platform())
        .or(() -> X86CodeDetector.detect(wheel, sdistBinaries, name.isForAnyPlatform()));
  }

  @Override
  public Optional<String> findBuildToolProblem(WheelName name) {
    return Optional.of("it has machine code, and another build needs it as a tool on x86-64")
        .filter(_ -> !name.isForAnyPlatform());
  }
}
