package org.asaman.engine.build.repair;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.engine.buildenv.venv.BuildEnvironmentFactory;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.sandbox.SystemLibraries;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.build.frontend.BuildActionFactory;
import org.asaman.engine.build.frontend.BuildLogs;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import tools.jackson.databind.JsonNode;

/// Repairs and strips platform wheels, in an action of its own after the build's.
///
/// A first action finds the libraries of the system that have to be grafted. They are inputs of the
/// second one, by their digests and packages, so that no other library is ever taken for them.
public record WheelRepairer(
    TargetSystem target,
    RepairTools tools,
    BuildEnvironmentFactory environments,
    RepairActionRunner actions,
    ProgressListener listener) {

  private record Library(
      String path, String sha256, List<String> sonames, Optional<BuildRecord.Owner> from) {

    Map<String, Object> request() {
      Map<String, Object> request = new TreeMap<>();
      request.put("path", path);
      request.put("sha256", sha256);
      request.put("package", from.map(Library::request).orElse(null));
      return request;
    }

    /// As auditwheel's SBOM words it.
    private static Map<String, String> request(BuildRecord.Owner owner) {
      return Map.of(
          "package_type", owner.type(),
          "distro", owner.distribution(),
          "package_name", owner.name(),
          "package_version", owner.version());
    }
  }

  /// What the first action found.
  ///
  /// @param asked the tag to ask for, as auditwheel spells it; empty if there is nothing to repair
  private record Look(Optional<String> asked, List<Library> libraries, boolean cached) {}

  /// Repairs a platform wheel, if the user or the target system asks for that. The first rules go
  /// by its tag, and later ones also by its content.
  public Optional<RepairedWheel> ifNeeded(
      SourcePackage source,
      BackendResponse.Built wheel,
      boolean compiled,
      WheelRepairSettings asked,
      BuildVariant variant,
      CachePolicy cachePolicy)
      throws InterruptedException {
    WheelRepairSettings repair = target.bundlesLibraries() ? asked.withLibraryBundling() : asked;
    boolean byContent =
        target.rules().bundlesExtraFiles() && (compiled || !source.config().includedPaths().isEmpty());
    return repair.isNone() || (wheel.isForAnyPlatform() && !byContent)
        ? Optional.empty()
        : Optional.of(of(source, wheel, repair, variant, cachePolicy));
  }

  /// Repairs a wheel in the store.
  ///
  /// @param wheel a canonical one, which is checked
  /// @param variant how this differs from an ordinary repair
  /// @throws AsamanException when the wheel cannot be repaired: it says why
  private RepairedWheel of(
      SourcePackage source,
      BackendResponse.Built wheel,
      WheelRepairSettings repair,
      BuildVariant variant,
      CachePolicy cachePolicy)
      throws InterruptedException {
    listener.onEvent(new ProgressEvent.Phase(source.subject(), "repair"));
    boolean grafts = repair.platform().isPresent();
    BuildEnvironmentFactory.PreparedEnvironment environment =
        environments.prepare(source.subject(), grafts ? tools.wheels() : List.of());
    Look look =
        grafts
            ? look(source, wheel, repair, environment)
            : new Look(Optional.empty(), List.of(), /* cached= */ true);
    Map<String, Object> request = new HashMap<>();
    request.put("goal", "repair");
    request.put("platform", look.asked().orElse(null));
    request.put("wanted", repair.platform().orElse(null));
    request.put("strip", repair.strip());
    request.put("libraries", look.libraries().stream().map(Library::request).toList());
    RepairActionRunner.Given given =
        actions.evaluate(
            source,
            wheel,
            request,
            "result.json",
            environment,
            variant,
            _ -> cachePolicy == CachePolicy.USE);
    String name = given.answer().path("wheel").asString("");
    Digest made =
        given
            .result()
            .output(BuildActionFactory.OUTPUT + "/" + name)
            .filter(_ -> name.endsWith(".whl"))
            .map(ActionResult.OutputFile::digest)
            .orElseThrow(() -> actions.failed(source, "left no wheel", given.result()));
    List<RepairedWheel.Bundled> bundled =
        given
            .answer()
            .path("packages")
            .valueStream()
            .map(one ->
                new RepairedWheel.Bundled(
                    new BuildRecord.Owner(
                        "conda",
                        "conda-forge",
                        one.path("name").asString(""),
                        one.path("version").asString(""),
                        Optional.of(one.path("license").asString(""))
                            .filter(text -> !text.isEmpty())),
                    one.path("text").asBoolean(false)))
            .toList();
    return new RepairedWheel(
        repair,
        wheel.fileName(),
        new BackendResponse.Built(name, made),
        environment.wheels(),
        texts(given.answer().path("stripped")),
        grafted(source, given.answer(), look.libraries(), bundled),
        bundled,
        given.cached() && look.cached());
  }

  private Look look(
      SourcePackage source,
      BackendResponse.Built wheel,
      WheelRepairSettings repair,
      BuildEnvironmentFactory.PreparedEnvironment environment)
      throws InterruptedException {
    String platform = repair.platform().orElseThrow();
    SystemLibraries system = target.libraries(source.pins());
    RepairActionRunner.Given given =
        actions.evaluate(
            source,
            wheel,
            Map.of("goal", "look", "platform", platform),
            "found.json",
            environment,
            BuildVariant.NONE,
            remembered -> isStillSo(remembered, system));
    JsonNode answer = given.answer();
    if (answer.has("refused")) {
      throw BuildLogs.withoutLog(
          source,
          "cannot be repaired"
              + (platform.equals(WheelRepairSettings.AUTO) ? "" : " to " + platform)
              + ": "
              + answer.path("refused").asString(""),
          answer.path("hint").asString(""));
    }
    List<Library> libraries = new ArrayList<>();
    for (JsonNode library : answer.path("libraries")) {
      String path = library.path("path").asString("");
      libraries.add(
          new Library(
              path,
              library.path("sha256").asString(""),
              texts(library.path("sonames")),
              system
                  .owner(path)
                  .map(owner ->
                      new BuildRecord.Owner(
                          owner.type(),
                          owner.distribution(),
                          owner.name(),
                          owner.version(),
                          Optional.empty()))));
    }
    return new Look(
        Optional.of(answer.path("asked").asString("")).filter(tag -> !tag.isEmpty()),
        List.copyOf(libraries),
        given.cached());
  }

  /// Whether the libraries that a remembered answer names would be found again as they were.
  private boolean isStillSo(ActionResult remembered, SystemLibraries system) {
    return BackendResponse.json(remembered, "found.json", actions.store())
        .filter(answer -> !answer.has("refused"))
        .filter(answer ->
            answer.path("libraries").valueStream().allMatch(library -> isThere(library, system)))
        .isPresent();
  }

  private static boolean isThere(JsonNode library, SystemLibraries system) {
    String sha256 = library.path("sha256").asString("");
    return library
        .path("found")
        .valueStream()
        .map(path -> system.digest(path.asString("")))
        .allMatch(digest -> digest.isPresent() && digest.get().hash().equals(sha256));
  }

  /// The libraries that auditwheel bundled, and then the machine code of the setting `include`.
  private List<BuildRecord.Graft> grafted(
      SourcePackage source,
      JsonNode answer,
      List<Library> libraries,
      List<RepairedWheel.Bundled> bundled) {
    Map<String, BuildRecord.Owner> licensed = new HashMap<>();
    bundled.forEach(one -> licensed.put(one.owner().name(), one.owner()));
    Map<String, Library> byPath = new HashMap<>();
    libraries.forEach(library -> byPath.put(library.path(), library));
    List<BuildRecord.Graft> grafted = new ArrayList<>();
    for (JsonNode graft : answer.path("grafted")) {
      Library library = byPath.get(graft.path("path").asString(""));
      if (library != null) {
        grafted.add(
            new BuildRecord.Graft(
                graft.path("file").asString(""),
                library.sonames(),
                library.path(),
                library.sha256(),
                library.from().map(owner -> licensed.getOrDefault(owner.name(), owner))));
      }
    }
    for (JsonNode file : answer.path("included")) {
      String path = file.path("path").asString("");
      target
          .libraries(source.pins())
          .digest(path)
          .ifPresent(content ->
              grafted.add(
                  new BuildRecord.Graft(
                      file.path("file").asString(""),
                      List.of(),
                      path,
                      content.hash(),
                      Optional.ofNullable(licensed.get(file.path("package").asString(""))))));
    }
    return List.copyOf(grafted);
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(text -> text.asString("")).toList();
  }
}
