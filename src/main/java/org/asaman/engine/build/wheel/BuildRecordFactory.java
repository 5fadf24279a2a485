package org.asaman.engine.build.wheel;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BuildEnvironmentVariables;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.frontend.CrateProvider;
import org.asaman.engine.build.repair.RepairedWheel;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;

/// Writes down what a wheel was built from.
public record BuildRecordFactory(
    BuildContext host,
    TargetSystem system,
    BuildSettings settings,
    BuildEnvironmentVariables variables,
    Supplier<SystemToolchain> usualTools) {
  private static final String PATH = "PATH";

  public BuildRecord of(BuiltWheel made) {
    return of(made, usualTools);
  }

  /// The record that it has on machines with these compilers.
  public BuildRecord of(BuiltWheel made, Supplier<SystemToolchain> toolchains) {
    SourcePackage source = made.source();
    SortedMap<String, String> environment = variables.environment(source, BuildVariant.NONE);
    String path = String.valueOf(environment.remove(PATH));
    LockedCrates crates = CrateProvider.locked(made.attempt().crates(), host.store());
    return new BuildRecord(
        new BuildRecord.WheelFile(
            made.fileName(),
            made.digest().hash(),
            made.digest().size(),
            made.pure(),
            !settings.raw()),
        new BuildRecord.Inputs(
            made.name(),
            made.version(),
            new BuildRecord.Sdist(
                source.sdist().fileName(),
                source.sdist().digest().hash(),
                source.sdist().digest().size()),
            new BuildRecord.BuildSystem(
                source.buildSystem().backend(),
                source.buildSystem().backendPath(),
                source.requires().stream().map(text -> Requirement.parse(text).toString()).toList(),
                made.attempt().dynamic(),
                source.configSettings(),
                source.config().lockLinesWith(source.installer())),
            requirements(made),
            crates.crates().stream().map(Object::toString).toList(),
            crates.madeLocks(),
            new BuildRecord.Python(system.python().implementation(), system.python().version()),
            system.rootfsForRecord(),
            made.pure() ? List.of() : system.toolsForRecord(toolchains),
            system
                .toolchain()
                .map(shared -> shared.with(source.pins()))
                .map(pinned -> new BuildRecord.Compilers(pinned.spec().toString(), pinned.packageLines())),
            source.config().allowsNetwork(),
            settings.epoch(),
            environment,
            made.repaired().map(BuildRecordFactory::repair),
            Optional.of(source.pins().wrapLines()).filter(lines -> !lines.isEmpty())),
        run(made, path));
  }

  /// In the order of their resolution.
  private static List<BuildRecord.Requirement> requirements(BuiltWheel made) {
    Map<ProjectName, BuildToolWheel> wheels =
        made.attempt().wheels().stream()
            .collect(Collectors.toMap(BuildToolWheel::name, Function.identity()));
    return made.attempt().requirements().pins().stream()
        .flatMap(pin -> Optional.ofNullable(wheels.get(pin.name())).stream())
        .map(BuildRecordFactory::requirement)
        .toList();
  }

  private static BuildRecord.Requirement requirement(BuildToolWheel wheel) {
    return new BuildRecord.Requirement(
        wheel.name().toString(),
        wheel.version().toString(),
        wheel.fileName(),
        wheel.digest().hash(),
        wheel.origin().toString());
  }

  private static BuildRecord.Repair repair(RepairedWheel repaired) {
    return new BuildRecord.Repair(
        repaired.asked().platform(),
        repaired.asked().strip(),
        repaired.tools().stream().map(BuildRecordFactory::requirement).toList(),
        repaired.grafted());
  }

  private BuildRecord.Run run(BuiltWheel made, String path) {
    Optional<ResolutionCutoff> asOf = made.attempt().requirements().cutoff();
    SourcePackage.SdistFile sdist = made.source().sdist();
    return new BuildRecord.Run(
        host.program(),
        made.attempt().result().worker(),
        made.action().digest().toString(),
        Digest.ofUtf8(system.python().fingerprint()).hash(),
        system.python().platform(),
        path,
        sdist.url().map(Object::toString),
        sdist.uploadTime().map(Object::toString),
        asOf.map(date -> date.instant().toString()),
        asOf.map(date -> date.reason().toString()),
        made.attempt().requirements().undatedProjects().stream().map(Object::toString).toList(),
        made.raw().hash(),
        made.changes(),
        made.remarks(),
        made.repaired().map(RepairedWheel::before),
        made.repaired().map(RepairedWheel::stripped).orElse(List.of()));
  }
}
