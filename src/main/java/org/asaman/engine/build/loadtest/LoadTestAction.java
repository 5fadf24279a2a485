package org.asaman.engine.build.loadtest;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionCommand;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.build.frontend.BuildActionFactory;
import org.asaman.engine.build.frontend.BuildEnvironmentVariables;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.resource.Resource;
import tools.jackson.databind.json.JsonMapper;

/// The action that runs `load.py`. In a hermetic build it has the shared root, without the
/// package's own compilers and libraries.
public record LoadTestAction(CacheStore store, TargetSystem system, BuildActionFactory actions) {
  static final String ANSWER = "load.json";
  private static final Duration IMPORT_LIMIT = Duration.ofMinutes(2);

  /// glibc, GCC's libraries and zlib.
  private static final String EVERY_LINUX =
      "(ld-linux.*|lib(c|m|mvec|anl|dl|rt|util|pthread|resolv|gcc_s|stdc\\+\\+|z))\\.so[.0-9]*";

  /// Drivers, and a library that the manylinux tags promise.
  private static final List<String> OF_SYSTEM =
      List.of("libGL.so*", "libEGL.so*", "libOpenCL.so*", "libvulkan.so*", "libnsl.so.1");

  /// What the manylinux tags promise beside those, and a root may lack.
  private static final List<String> OF_MANYLINUX =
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

  /// The wheel to try.
  ///
  /// @param copied its machine code that may be for other systems
  /// @param selfContained whether it must bring each library that it does not leave to the system
  record Wheel(
      Release release,
      Digest digest,
      List<String> copied,
      boolean selfContained,
      List<String> leftToSystem) {
    static Wheel built(BuiltWheel wheel, TargetSystem system) {
      return new Wheel(
          wheel.release(),
          wheel.digest(),
          wheel.prebuiltBinaries(),
          system.bundlesLibraries(),
          system.unbundledLibraryPatterns(wheel.source()));
    }

    static Wheel published(Release release, Digest wheel) {
      return new Wheel(
          release,
          wheel,
          /* copied= */ List.of(),
          /* selfContained= */ false,
          Stream.concat(OF_MANYLINUX.stream(), Stream.of("libcuda.so*", "libnvidia-*")).toList());
    }
  }

  Action of(
      Wheel wheel,
      CompletedWheels.Dependencies dependencies,
      Optional<List<String>> imports,
      SystemToolchain tools) {
    Map<String, Object> request = new TreeMap<>();
    request.put("imports", imports);
    request.put("host", CompletedWheels.host(wheel.release()));
    request.put("copied", wheel.copied());
    request.put("lacks-dependencies", !dependencies.absent().isEmpty());
    request.put("every-linux", wheel.selfContained() ? EVERY_LINUX : "");
    request.put(
        "system-libraries",
        Stream.concat(wheel.leftToSystem().stream(), OF_SYSTEM.stream()).toList());
    request.put("python", system.buildStrategy().loadTestPython());
    request.put("emulator", system.buildStrategy().emulatorCommand());
    request.put("seconds", IMPORT_LIMIT.toSeconds());
    String work = BuildEnvironmentVariables.workingDirectory(wheel.release(), BuildVariant.NONE);
    MerkleTreeBuilder root = new MerkleTreeBuilder();
    root.file(work + "/request.json", store.put(JsonMapper.shared().writeValueAsBytes(request)));
    for (String script : List.of("load.py", "imports.py")) {
      root.file(work + "/" + script, store.putText(Resource.text("engine/load/" + script)));
    }
    root.file(work + "/own.whl", wheel.digest());
    dependencies.present().forEach((name, file) -> root.file(work + "/dependencies/" + name, file));
    ActionCommand command =
        new ActionCommand(
            system
                .buildStrategy()
                .wrapCommand(List.of(system.python().binary().toString(), "-I", "-B", "load.py")),
            system
                .python()
                .libraryPath()
                .addTo(actions.variables().baseVariables(wheel.release(), BuildVariant.NONE)),
            work,
            List.of(BuildActionFactory.OUTPUT_DIRECTORY));
    return new Action(
        store.put(command.toBytes()),
        root.store(store),
        actions.salt(tools),
        actions.executionProperties(PackagePins.NONE, BuildVariant.NONE),
        IMPORT_LIMIT.multipliedBy(5));
  }
}
