package org.asaman.engine.build;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.crates.LockedCrates;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.environment.ToolWheel;
import org.asaman.engine.exec.Toolchains;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;

/// Writes down what a wheel was built from.
///
/// @param root what is said of the root that builds run in, if there is one
/// @param toolchains of where it was built; asked only if one took part
record RecordMaker(
    RunParts parts,
    BuiltWheel made,
    Optional<BuildRecord.Root> root,
    Supplier<Toolchains> toolchains) {
  private static final String PATH = "PATH";

  BuildRecord make() {
    SourcePackage source = made.source();
    SortedMap<String, String> environment =
        parts.actions.fixed().environment(source, BuildVariant.NONE);
    String path = String.valueOf(environment.remove(PATH));
    LockedCrates crates = PackageCrates.locked(made.attempt().crates(), parts.store);
    return new BuildRecord(
        new BuildRecord.WheelFile(
            made.fileName(),
            made.digest().hash(),
            made.digest().size(),
            made.pure(),
            !parts.settings.raw()),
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
                source.config().factsWith(source.installer())),
            requirements(),
            crates.crates().stream().map(Object::toString).toList(),
            crates.madeLocks(),
            new BuildRecord.Python(parts.interpreter.implementation(), parts.interpreter.version()),
            root,
            made.pure() || parts.setup.root().isPresent() ? List.of() : system(),
            parts
                .toolchain
                .pinned(source)
                .map(pinned -> new BuildRecord.Compilers(pinned.spec().toString(), pinned.lines())),
            source.config().network(),
            parts.settings.epoch(),
            environment,
            made.repaired().map(RecordMaker::repair)),
        run(path));
  }

  /// The tools and libraries of the system, without those that a pinned toolchain replaces.
  private List<String> system() {
    List<String> replaced =
        parts
            .settings
            .toolchain()
            .spec()
            .map(spec ->
                spec.hasRust() ? List.of("cc", "c++", "ld", "rustc") : List.of("cc", "c++", "ld"))
            .orElse(List.of());
    return toolchains
        .get()
        .fingerprint()
        .lines()
        .filter(line -> !replaced.contains(line.split(":", 2)[0]))
        .toList();
  }

  /// In the order of their resolution.
  private List<BuildRecord.Requirement> requirements() {
    Map<ProjectName, ToolWheel> wheels =
        made.attempt().wheels().stream()
            .collect(Collectors.toMap(ToolWheel::name, Function.identity()));
    return made.attempt().requirements().pins().stream()
        .flatMap(pin -> Optional.ofNullable(wheels.get(pin.name())).stream())
        .map(RecordMaker::requirement)
        .toList();
  }

  private static BuildRecord.Requirement requirement(ToolWheel wheel) {
    return new BuildRecord.Requirement(
        wheel.name().toString(),
        wheel.version().toString(),
        wheel.fileName(),
        wheel.digest().hash(),
        wheel.origin().toString());
  }

  private static BuildRecord.Repair repair(Repaired repaired) {
    return new BuildRecord.Repair(
        repaired.asked().platform(),
        repaired.asked().strip(),
        repaired.tools().stream().map(RecordMaker::requirement).toList(),
        repaired.grafted());
  }

  private BuildRecord.Run run(String path) {
    Optional<AsOf> asOf = made.attempt().requirements().asOf();
    SourcePackage.SdistFile sdist = made.source().sdist();
    return new BuildRecord.Run(
        parts.setup.host().program(),
        made.attempt().result().worker(),
        made.action().digest().toString(),
        Digest.ofUtf8(parts.interpreter.fingerprint()).hash(),
        parts.interpreter.platform(),
        path,
        sdist.url().map(Object::toString),
        sdist.uploadTime().map(Object::toString),
        asOf.map(date -> date.instant().toString()),
        asOf.map(date -> date.reason().toString()),
        made.attempt().requirements().undated().stream().map(Object::toString).toList(),
        made.raw().hash(),
        made.changes(),
        made.remarks(),
        made.repaired().map(Repaired::before),
        made.repaired().map(Repaired::stripped).orElse(List.of()));
  }
}
