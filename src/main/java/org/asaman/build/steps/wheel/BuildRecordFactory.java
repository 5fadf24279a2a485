package org.asaman.build.steps.wheel;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.build.buildenv.BuildEnvironmentVariables;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.source.crates.LockedCrates;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.RustCrateProvider;
import org.asaman.build.steps.repair.RepairedWheel;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.host.pins.BuildToolWheel;

/// Creates a wheel's build record, which lists every input of its build.
public record BuildRecordFactory(
    SharedBuildResources resources,
    TargetSystem system,
    BuildSettings settings,
    BuildEnvironmentVariables variables) {
  private static final String PATH = "PATH";

  /// Returns a wheel's build record.
  ///
  /// @param systemToolchain supplies the system compiler versions for the build record
  public BuildRecord create(BuiltWheel wheel, Supplier<SystemToolchain> systemToolchain) {
    SourcePackage source = wheel.source();
    SortedMap<String, String> environment = variables.forBuild(source, BuildVariant.NONE);
    String path = String.valueOf(environment.remove(PATH));
    LockedCrates crates =
        RustCrateProvider.toLockedCrates(wheel.attempt().crates(), resources.store());
    return new BuildRecord(
        new BuildRecord.WheelFile(
            wheel.fileName(),
            wheel.digest().hash(),
            wheel.digest().size(),
            wheel.pure(),
            !settings.raw()),
        new BuildRecord.Inputs(
            wheel.name(),
            wheel.version(),
            new BuildRecord.Sdist(
                source.sdist().fileName(),
                source.sdist().digest().hash(),
                source.sdist().digest().size()),
            new BuildRecord.BuildSystem(
                source.buildSystem().backend(),
                source.buildSystem().backendPath(),
                source.buildRequirements().stream()
                    .map(text -> Requirement.parse(text).toString())
                    .toList(),
                wheel.attempt().dynamicRequirements(),
                source.configSettings(),
                source.config().toBuildRecordLines(source.installer())),
            describeBuildTools(wheel),
            crates.crates().stream().map(Object::toString).toList(),
            crates.generatedLocks(),
            new BuildRecord.Python(system.python().implementation(), system.python().version()),
            system.describeRootfs(),
            wheel.pure() ? List.of() : system.describeSystemTools(systemToolchain),
            system
                .toolchain()
                .map(baseToolchain -> baseToolchain.with(source.pins()))
                .map(toolchain ->
                    new BuildRecord.Compilers(
                        toolchain.spec().toString(), toolchain.packageLines())),
            source.config().allowsNetwork(),
            settings.epoch(),
            environment,
            wheel.repaired().map(BuildRecordFactory::describeRepair),
            Optional.of(source.pins().wrapLines()).filter(lines -> !lines.isEmpty())),
        describeRun(wheel, path));
  }

  /// Lists the build tools that were installed to build `wheel`, in the resolver's order.
  private static List<BuildRecord.Requirement> describeBuildTools(BuiltWheel wheel) {
    Map<ProjectName, BuildToolWheel> toolsByName =
        wheel.attempt().toolWheels().stream()
            .collect(Collectors.toMap(BuildToolWheel::name, Function.identity()));
    return wheel.attempt().requirements().pins().stream()
        .flatMap(pin -> Optional.ofNullable(toolsByName.get(pin.name())).stream())
        .map(BuildRecordFactory::describeTool)
        .toList();
  }

  private static BuildRecord.Requirement describeTool(BuildToolWheel wheel) {
    return new BuildRecord.Requirement(
        wheel.name().toString(),
        wheel.version().toString(),
        wheel.fileName(),
        wheel.digest().hash(),
        wheel.origin().toString());
  }

  private static BuildRecord.Repair describeRepair(RepairedWheel repairedWheel) {
    return new BuildRecord.Repair(
        repairedWheel.settings().platform(),
        repairedWheel.settings().strip(),
        repairedWheel.tools().stream().map(BuildRecordFactory::describeTool).toList(),
        repairedWheel.graftedLibraries());
  }

  private BuildRecord.Run describeRun(BuiltWheel wheel, String path) {
    Optional<ExcludeNewerCutoff> cutoff = wheel.attempt().requirements().cutoff();
    SourcePackage.SdistFile sdist = wheel.source().sdist();
    return new BuildRecord.Run(
        resources.program(),
        wheel.attempt().result().worker(),
        wheel.action().digest().toString(),
        Digest.ofUtf8(system.python().fingerprint()).hash(),
        system.python().platform(),
        path,
        sdist.url().map(Object::toString),
        sdist.uploadTime().map(Object::toString),
        cutoff.map(date -> date.instant().toString()),
        cutoff.map(date -> date.reason().toString()),
        wheel.attempt().requirements().undatedProjects().stream().map(Object::toString).toList(),
        wheel.rawDigest().hash(),
        wheel.changes(),
        wheel.recordedWarnings(),
        wheel.repaired().map(RepairedWheel::originalFileName),
        wheel.repaired().map(RepairedWheel::strippedFiles).orElse(List.of()));
  }
}
