package org.asaman.engine.toolchain.cross;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;

/// Builds for Arm on x86-64, in a root that calls itself Arm. So a package needs no support for
/// cross-building. Its tools run at full speed, and only the programs that it compiles run in qemu.
///
/// A change here can change the bytes of hermetic wheels.
record CrossBuildStrategy(Platform platform) implements PlatformBuildStrategy {
  @Override
  public List<Platform> platforms() {
    return List.of(platform, Platform.BUILD_HOST);
  }

  @Override
  public Stream<String> requirements(Platform side, String requirement, boolean isTool) {
    CrossBuildRequirements both = CrossBuildRequirements.of(platform, requirement, isTool);
    return (side == platform ? both.ofTarget() : both.ofBuilder()).stream();
  }

  @Override
  public Digest prefix(MerkleTreeStore folders, List<Unpacked> packages, String python) {
    return new CrossBuildLayout(folders, platform).of(packages, python);
  }

  @Override
  public String rootFile(String name, String text) {
    return switch (name) {
      case "sitecustomize.py" -> text + "\n\n" + CrossBuildLayout.text("disguise.py");
      case "hardening.specs" -> text + CrossBuildLayout.text("processor.specs");
      case "rustc.sh" -> text.replace("x86-64-v2", "generic");
      default -> text;
    };
  }

  @Override
  public String additions() {
    return CrossBuildLayout.FILES.stream().map(CrossBuildLayout::text).collect(Collectors.joining());
  }

  @Override
  public Interpreter target(Interpreter builder) {
    return builder.on(platform.toString(), platform.machine());
  }

  @Override
  public List<String> command(List<String> words) {
    return Stream.concat(Stream.of("/usr/" + CrossBuildLayout.DISGUISE), words.stream()).toList();
  }

  @Override
  public List<String> emulator() {
    return List.of("/usr/" + CrossBuildLayout.EMULATOR);
  }

  @Override
  public Optional<String> loadingPython() {
    return Optional.of("/usr/" + CrossBuildLayout.PYTHON);
  }

  /// asaman's defaults have one name with a processor: that of soundfile's library.
  @Override
  public String includedPath(String path) {
    return path.replace("/libsndfile_x86_64.so", "/libsndfile_arm64.so");
  }

  @Override
  public OnlyBinary onlyBinary(ProjectName project) {
    return new OnlyBinary(project, Optional.of(platform.toString()));
  }

  @Override
  public String failure(String what) {
    return "cannot be cross-built for " + platform + ": " + what;
  }

  @Override
  public Optional<String> fault(WheelName name, Path wheel, Collection<String> copied) {
    return name.tags().stream()
        .filter(tag -> !tag.isAnyPlatform() && !tag.platform().matches(platform.wheelTagRegex()))
        .findFirst()
        .map(tag -> "its wheel has the tag " + tag.platform())
        .or(() -> X86CodeDetector.in(wheel, copied, name.isForAnyPlatform()));
  }

  @Override
  public Optional<String> faultAsTool(WheelName name) {
    return Optional.of("it has machine code, and another build needs it as a tool on x86-64")
        .filter(_ -> !name.isForAnyPlatform());
  }
}
