package org.asaman.build.steps.repair;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.buildenv.venv.BuildEnvironmentFactory;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.sandbox.SystemLibraryInspector;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.build.steps.frontend.BuildLogReporter;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.WheelRepairSettings;
import tools.jackson.databind.JsonNode;

/// Repairs platform wheels with auditwheel and strips their binaries, after the build.
///
/// auditwheel runs twice. The first run finds the system libraries that the wheel needs, and the
/// second bundles them. The libraries' hashes are part of the second run's cache key, so a result
/// with different libraries is never reused.
public record WheelRepairer(
    TargetSystem system,
    AuditwheelDownloader auditwheelDownloader,
    BuildEnvironmentFactory environmentFactory,
    AuditwheelRunner runner,
    ProgressListener listener) {
  /// The libraries of glibc, and GCC's helper library, which every manylinux system has.
  private static final Set<String> GLIBC_LIBRARIES =
      Set.of("libc", "libdl", "libgcc_s", "libm", "libpthread", "librt", "libutil");

  private static final Inspection NOTHING_TO_BUNDLE =
      new Inspection(Optional.of(WheelRepairSettings.AUTO), List.of(), /* cached= */ true);

  private record Library(
      String path, String sha256, List<String> sonames, Optional<BuildRecord.Owner> owner) {

    Map<String, Object> toJson() {
      Map<String, Object> request = new TreeMap<>();
      request.put("path", path);
      request.put("sha256", sha256);
      request.put("package", owner.map(Library::toJson).orElse(null));
      return request;
    }

    /// Describes a system package, such as Debian's `libffi8`, with the JSON fields that auditwheel
    /// uses for its SBOM.
    private static Map<String, String> toJson(BuildRecord.Owner owner) {
      return Map.of(
          "package_type", owner.type(),
          "distro", owner.distribution(),
          "package_name", owner.name(),
          "package_version", owner.version());
    }
  }

  /// The system libraries that a wheel needs, according to auditwheel.
  ///
  /// @param platformTag the platform tag to request from `auditwheel repair`; empty if the wheel
  ///   needs no repair
  private record Inspection(
      Optional<String> platformTag, List<Library> libraries, boolean cached) {}

  /// Bundles shared libraries into a wheel or strips its binaries, depending on options such as
  /// `--repair`. Returns empty if there is nothing to do.
  ///
  /// A wheel with the platform tag `any` is repaired only if both conditions hold:
  /// - The wheel has compiled code, or the user's `include` setting adds files to it.
  /// - The build is `--hermetic`, and uses version 2 or later of asaman's build rules.
  ///
  /// @param wheel a wheel that asaman has already validated and repacked reproducibly
  /// @throws AsamanException if the wheel cannot be repaired
  public Optional<RepairedWheel> repairIfNeeded(
      SourcePackage source,
      BuildBackendResponse.Built wheel,
      boolean hasCompiledCode,
      WheelRepairSettings requestedSettings,
      BuildVariant variant,
      CachePolicy cachePolicy)
      throws InterruptedException {
    WheelRepairSettings settings =
        system.bundlesLibraries() ? requestedSettings.withLibraryBundling() : requestedSettings;
    boolean contentNeedsRepair =
        system.rules().bundlesExtraFiles()
            && (hasCompiledCode || !source.config().includedPaths().isEmpty());
    if (settings.isNone() || (wheel.isForAnyPlatform() && !contentNeedsRepair)) {
      return Optional.empty();
    }
    listener.onEvent(new ProgressEvent.Phase(source.subject(), "bundle libraries"));
    boolean bundlesLibraries = settings.platform().isPresent();
    BuildEnvironmentFactory.PreparedEnvironment environment =
        environmentFactory.prepare(
            source.subject(), bundlesLibraries ? auditwheelDownloader.fetchWheels() : List.of());
    ParallelTasks.InterruptibleFunction<Inspection, AuditwheelRunner.Response> repairStep =
        found ->
            runner.execute(
                source,
                wheel,
                createRepairRequest(found, settings),
                "result.json",
                environment,
                variant,
                _ -> cachePolicy == CachePolicy.USE);
    Inspection inspection;
    AtomicBoolean hasRepairedEarly = new AtomicBoolean();
    if (!bundlesLibraries) {
      inspection = new Inspection(Optional.empty(), List.of(), /* cached= */ true);
    } else if (cachePolicy == CachePolicy.USE
        && settings.platformTag().isEmpty()
        && needsOnlyGlibc(wheel)) {
      // The inspection will very likely find nothing to bundle, so that repair can start now. The
      // repair below reuses its result only if the real inspection leads to the same cache key.
      AtomicReference<Inspection> result = new AtomicReference<>();
      ParallelTasks.runAll(
          () -> result.set(inspect(source, wheel, settings, environment)),
          () -> {
            try {
              hasRepairedEarly.set(!repairStep.apply(NOTHING_TO_BUNDLE).cached());
            } catch (AsamanException _) {
              // The inspection or the real repair reports the cause.
            }
          });
      inspection = Objects.requireNonNull(result.get());
    } else {
      inspection = inspect(source, wheel, settings, environment);
    }
    AuditwheelRunner.Response response = repairStep.apply(inspection);
    String fileName = response.json().path("wheel").asString("");
    BuildBackendResponse.Built repairedWheel =
        BuildBackendResponse.findWheel(response.result(), fileName)
            .orElseThrow(() -> runner.repairError(source, "produced no wheel", response.result()));
    List<RepairedWheel.BundledPackage> bundledPackages =
        response.json().path("packages").valueStream().map(WheelRepairer::parsePackage).toList();
    return Optional.of(
        new RepairedWheel(
            settings,
            wheel.fileName(),
            repairedWheel,
            environment.wheels(),
            toStrings(response.json().path("stripped")),
            collectGrafts(source, response.json(), inspection.libraries(), bundledPackages),
            bundledPackages,
            response.cached() && inspection.cached() && !hasRepairedEarly.get()));
  }

  private static Map<String, Object> createRepairRequest(
      Inspection inspection, WheelRepairSettings settings) {
    Map<String, Object> request = new HashMap<>();
    request.put("goal", "repair");
    request.put("platform", inspection.platformTag().orElse(null));
    request.put("wanted", settings.platform().orElse(null));
    request.put("strip", settings.strip());
    request.put("libraries", inspection.libraries().stream().map(Library::toJson).toList());
    return request;
  }

  /// Returns true if the wheel's binaries name the C library, and no library that may be bundled.
  private boolean needsOnlyGlibc(BuildBackendResponse.Built wheel) {
    Path file = runner.store().verifiedPath(wheel.digest());
    Set<String> names = new HashSet<>();
    try (ZipArchive archive = ZipArchive.open(file, ArchiveLimits.DEFAULT)) {
      for (ZipMember member : archive.members()) {
        try (InputStream content = archive.read(member)) {
          MachineCode.readElfStrings(
              content,
              text -> {
                if (text.startsWith("lib") && text.contains(".so.")) {
                  names.add(text.substring(0, text.indexOf('.')));
                }
              });
        }
        if (!GLIBC_LIBRARIES.containsAll(names)) {
          return false;
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
    return names.contains("libc");
  }

  private static RepairedWheel.BundledPackage parsePackage(JsonNode entry) {
    String name = entry.path("name").asString("");
    String version = entry.path("version").asString("");
    Optional<String> license =
        Optional.of(entry.path("license").asString("")).filter(text -> !text.isEmpty());
    return new RepairedWheel.BundledPackage(
        new BuildRecord.Owner("conda", "conda-forge", name, version, license),
        entry.path("text").asBoolean(false));
  }

  private Inspection inspect(
      SourcePackage source,
      BuildBackendResponse.Built wheel,
      WheelRepairSettings settings,
      BuildEnvironmentFactory.PreparedEnvironment environment)
      throws InterruptedException {
    String platform = settings.platform().orElseThrow();
    SystemLibraryInspector systemLibraries = system.libraryInspector(source.pins());
    AuditwheelRunner.Response response =
        runner.execute(
            source,
            wheel,
            Map.of("goal", "look", "platform", platform),
            "found.json",
            environment,
            BuildVariant.NONE,
            cachedResult -> isInspectionUpToDate(cachedResult, systemLibraries));
    JsonNode json = response.json();
    if (json.has("refused")) {
      throw BuildLogReporter.errorWithoutLog(
          source,
          Message.of(
                  "auditwheel cannot make the wheel portable"
                      + (platform.equals(WheelRepairSettings.AUTO) ? "" : " to " + platform))
              .withCause(json.path("refused").asString(""))
              .withHints(
                  new RepairRefusalHints(source, system, settings.platformTag())
                      .forRefusal(json.path("hint").asString(""))));
    }
    List<Library> libraries = new ArrayList<>();
    for (JsonNode library : json.path("libraries")) {
      String path = library.path("path").asString("");
      Optional<BuildRecord.Owner> owner =
          systemLibraries
              .findOwner(path)
              .map(found ->
                  new BuildRecord.Owner(
                      found.type(),
                      found.distribution(),
                      found.name(),
                      found.version(),
                      Optional.empty()));
      String sha256 = library.path("sha256").asString("");
      libraries.add(new Library(path, sha256, toStrings(library.path("sonames")), owner));
    }
    return new Inspection(
        Optional.of(json.path("asked").asString("")).filter(tag -> !tag.isEmpty()),
        List.copyOf(libraries),
        response.cached());
  }

  /// Returns true if auditwheel's cached list of the system libraries that a wheel needs is still
  /// valid. The cached run must have succeeded, and each listed library must be unchanged on disk.
  private boolean isInspectionUpToDate(
      BuildActionResult cachedResult, SystemLibraryInspector systemLibraries) {
    JsonNode json =
        BuildBackendResponse.readJson(cachedResult, "found.json", runner.store()).orElse(null);
    if (json == null || json.has("refused")) {
      return false;
    }
    for (JsonNode library : json.path("libraries")) {
      Optional<String> sha256 = Optional.of(library.path("sha256").asString(""));
      for (String path : toStrings(library.path("found"))) {
        if (!systemLibraries.digest(path).map(Digest::hash).equals(sha256)) {
          return false;
        }
      }
    }
    return true;
  }

  /// Returns the native files that were copied ("grafted") into the wheel. The libraries that
  /// auditwheel bundled come first, followed by the files from the user's `include` setting.
  private List<BuildRecord.Graft> collectGrafts(
      SourcePackage source,
      JsonNode json,
      List<Library> libraries,
      List<RepairedWheel.BundledPackage> bundledPackages) {
    Map<String, BuildRecord.Owner> ownersWithLicense = new HashMap<>();
    bundledPackages.forEach(bundledPackage ->
        ownersWithLicense.put(bundledPackage.owner().name(), bundledPackage.owner()));
    Map<String, Library> librariesByPath = new HashMap<>();
    libraries.forEach(library -> librariesByPath.put(library.path(), library));
    List<BuildRecord.Graft> grafts = new ArrayList<>();
    for (JsonNode graft : json.path("grafted")) {
      Library library = librariesByPath.get(graft.path("path").asString(""));
      if (library != null) {
        grafts.add(
            new BuildRecord.Graft(
                graft.path("file").asString(""),
                library.sonames(),
                library.path(),
                library.sha256(),
                library.owner().map(owner -> ownersWithLicense.getOrDefault(owner.name(), owner))));
      }
    }
    for (JsonNode file : json.path("included")) {
      String path = file.path("path").asString("");
      Optional<Digest> digest = system.libraryInspector(source.pins()).digest(path);
      if (digest.isPresent()) {
        Optional<BuildRecord.Owner> owner =
            Optional.ofNullable(ownersWithLicense.get(file.path("package").asString("")));
        grafts.add(
            new BuildRecord.Graft(
                file.path("file").asString(""), List.of(), path, digest.get().hash(), owner));
      }
    }
    return List.copyOf(grafts);
  }

  private static List<String> toStrings(JsonNode array) {
    return array.valueStream().map(node -> node.asString("")).toList();
  }
}
