package org.asaman.build.steps.loadtest;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.buildenv.BuildEnvironmentVariables;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.build.steps.frontend.BuildActionFactory;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.RuntimeLibraries;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.PackagePins;
import tools.jackson.databind.json.JsonMapper;

/// Creates the sandboxed command that checks whether a wheel can be imported.
///
/// With `--hermetic`, the check runs without the build's compilers and libraries, because the
/// wheel's users will not have them either.
public record WheelLoadActionFactory(
    DiskCacheStore store, TargetSystem system, BuildActionFactory buildActionFactory) {
  static final String RESPONSE_FILE = "load.json";
  private static final Duration IMPORT_TIMEOUT = Duration.ofMinutes(2);

  /// Matches the libraries that every Linux system is assumed to have: glibc, GCC's runtime
  /// libraries and zlib.
  private static final String BASE_LIBRARY_PATTERN =
      "(ld-linux.*|lib(%s|z))\\.so[.0-9]*"
          .formatted(String.join("|", RuntimeLibraries.NAMES).replace("+", "\\+"));

  /// Libraries that any wheel may load from the system: GPU drivers, and `libnsl`, which manylinux
  /// guarantees.
  private static final List<String> SYSTEM_LIBRARIES =
      List.of("libGL.so*", "libEGL.so*", "libOpenCL.so*", "libvulkan.so*", "libnsl.so.1");

  /// Libraries that a manylinux wheel may expect on the system, but that the sandbox may lack.
  private static final List<String> MANYLINUX_LIBRARIES =
      Stream.of(
              "X11",
              "Xext",
              "Xrender",
              "ICE",
              "SM",
              "glib-2.0",
              "gobject-2.0",
              "gthread-2.0",
              "expat",
              "atomic")
          .map("lib%s.so*"::formatted)
          .toList();

  /// A wheel to test by importing its modules.
  ///
  /// @param prebuiltBinaries the binaries that came prebuilt in the sdist. They may be for other
  ///   platforms
  /// @param untestedCode the code to import besides the top-level packages
  /// @param selfContained true if the wheel must bundle the shared libraries that it needs. GPU
  ///   drivers and basic libraries such as glibc are exempt
  /// @param systemLibraries further libraries that the wheel may load from the system
  /// @param imports the package's `imports` setting, which lists the modules to test
  record WheelUnderTest(
      Release release,
      Digest digest,
      List<String> prebuiltBinaries,
      UntestedCode untestedCode,
      boolean selfContained,
      List<String> systemLibraries,
      Optional<List<String>> imports) {
    static WheelUnderTest ofBuilt(
        BuiltWheel wheel, UntestedCode untestedCode, TargetSystem system) {
      return new WheelUnderTest(
          wheel.release(),
          wheel.digest(),
          wheel.prebuiltBinaries(),
          untestedCode,
          system.bundlesLibraries(),
          system.unbundledLibraryPatterns(wheel.source()),
          ImportTestRunner.configuredImports(wheel.source()));
    }

    static WheelUnderTest ofPublished(
        Release release, Digest wheel, Optional<List<String>> imports) {
      return new WheelUnderTest(
          release,
          wheel,
          /* prebuiltBinaries= */ List.of(),
          UntestedCode.NONE,
          /* selfContained= */ false,
          Stream.concat(MANYLINUX_LIBRARIES.stream(), Stream.of("libcuda.so*", "libnvidia-*"))
              .toList(),
          imports);
    }

    /// Whether `imports = []` turns the import test off.
    boolean isTestDisabled() {
      return imports.filter(List::isEmpty).isPresent();
    }
  }

  BuildAction create(
      WheelUnderTest wheel,
      DependencyWheelFinder.Dependencies dependencies,
      SystemToolchain toolchain) {
    Map<String, Object> request = new TreeMap<>();
    request.put("imports", wheel.imports());
    request.put("host", DependencyWheelFinder.pluginHost(wheel.release()));
    request.put("copied", wheel.prebuiltBinaries());
    request.put("generated", wheel.untestedCode().generatedModules());
    request.put("changed", wheel.untestedCode().changedFiles());
    request.put("lacks-dependencies", !dependencies.missing().isEmpty());
    request.put("every-linux", wheel.selfContained() ? BASE_LIBRARY_PATTERN : "");
    request.put(
        "system-libraries",
        Stream.concat(wheel.systemLibraries().stream(), SYSTEM_LIBRARIES.stream()).toList());
    request.put("python", system.buildStrategy().loadTestPython());
    request.put("emulator", system.buildStrategy().emulatorCommand());
    request.put("seconds", IMPORT_TIMEOUT.toSeconds());
    String workingDirectory =
        BuildEnvironmentVariables.workingDirectory(wheel.release(), BuildVariant.NONE);
    MerkleTreeBuilder inputRoot = new MerkleTreeBuilder();
    inputRoot.addFile(
        workingDirectory + "/request.json",
        store.put(JsonMapper.shared().writeValueAsBytes(request)));
    buildActionFactory.addScripts(
        inputRoot, workingDirectory, "engine/load", List.of("load.py", "imports.py"));
    inputRoot.addFile(workingDirectory + "/own.whl", wheel.digest());
    dependencies
        .available()
        .forEach(
            (name, file) -> inputRoot.addFile(workingDirectory + "/dependencies/" + name, file));
    return new BuildAction(
        buildActionFactory.storeCommand(
            List.of(system.python().binary().toString(), "-I", "-B", "load.py"),
            buildActionFactory.variables().baseVariables(wheel.release(), BuildVariant.NONE),
            workingDirectory),
        inputRoot.store(store),
        buildActionFactory.hostCacheKey(toolchain),
        buildActionFactory.executionProperties(PackagePins.NONE, BuildVariant.NONE),
        IMPORT_TIMEOUT.multipliedBy(5));
  }
}
