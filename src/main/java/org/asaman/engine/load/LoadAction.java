package org.asaman.engine.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.builder.BuiltWheel;
import org.asaman.engine.exec.Action;
import org.asaman.engine.exec.Command;
import org.asaman.engine.exec.Toolchains;
import org.asaman.engine.exec.Tree;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.frontend.BuildActions;
import org.asaman.engine.frontend.BuildVariables;
import org.asaman.engine.frontend.BuildVariant;
import org.asaman.engine.store.Resource;
import org.asaman.engine.store.Store;
import org.asaman.engine.system.TargetSystem;
import org.asaman.engine.toolchain.PackagePins;
import tools.jackson.databind.json.JsonMapper;

/// The action that runs `load.py`. In a hermetic build it has the shared root, without the
/// package's own compilers and libraries.
public record LoadAction(Store store, TargetSystem system, BuildActions actions) {
  static final String ANSWER = "load.json";
  private static final Duration IMPORT_LIMIT = Duration.ofMinutes(2);

  /// glibc, GCC's libraries and zlib.
  private static final String EVERY_LINUX =
      "(ld-linux.*|lib(c|m|mvec|anl|dl|rt|util|pthread|resolv|gcc_s|stdc\\+\\+|z))\\.so[.0-9]*";

  /// Drivers, and a library that the manylinux tags promise.
  private static final List<String> OF_SYSTEM =
      List.of("libGL.so*", "libEGL.so*", "libOpenCL.so*", "libvulkan.so*", "libnsl.so.1");

  Action of(
      BuiltWheel wheel,
      RunWheels.Dependencies dependencies,
      Optional<List<String>> imports,
      Toolchains tools) {
    SourcePackage source = wheel.source();
    Map<String, Object> request = new TreeMap<>();
    request.put("imports", imports);
    request.put("copied", wheel.copied());
    request.put("lacks-dependencies", !dependencies.absent().isEmpty());
    request.put("every-linux", system.bundlesLibraries() ? EVERY_LINUX : "");
    request.put(
        "system-libraries",
        Stream.concat(system.leftToSystem(source).stream(), OF_SYSTEM.stream()).toList());
    request.put("seconds", IMPORT_LIMIT.toSeconds());
    String work = BuildVariables.workingDirectory(source);
    Tree root = new Tree();
    root.file(
        work + "/request.json", store.put(JsonMapper.shared().writeValueAsBytes(request)), false);
    for (String script : List.of("load.py", "imports.py")) {
      root.file(
          work + "/" + script,
          store.put(Resource.text(LoadAction.class, script).getBytes(UTF_8)),
          false);
    }
    root.file(work + "/own.whl", wheel.digest(), false);
    dependencies
        .present()
        .forEach((name, file) -> root.file(work + "/dependencies/" + name, file, false));
    Command command =
        new Command(
            List.of(system.python().binary().toString(), "-I", "-B", "load.py"),
            system
                .python()
                .libraryPath()
                .addTo(actions.fixed().usual(source.release(), BuildVariant.NONE)),
            work,
            List.of(BuildActions.OUTPUT));
    return new Action(
        store.put(command.toBytes()),
        root.store(store),
        actions.salt(tools),
        actions.conditions(source.with(PackagePins.NONE), BuildVariant.NONE),
        IMPORT_LIMIT.multipliedBy(5));
  }
}
