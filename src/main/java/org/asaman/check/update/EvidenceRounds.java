package org.asaman.check.update;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.gate.FileTable;
import org.asaman.gate.Outcome;
import org.asaman.gate.Reason;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;

/// Decides how much evidence an update is worth. It asks the gate's table which files are still
/// open, and runs a build only if the result could change a verdict. The collectors, such as
/// [UpdateEvidence], know no table.
record EvidenceRounds(UpdateEvidence evidence, FileTracer tracer, SdistEvidence sdist) {
  EvidenceRounds(UpdateEvidence evidence) {
    this(evidence, evidence.tracer, evidence.sdist);
  }

  /// Collects the facts. Runs the builds that may explain a file, cheapest first: an sdist from the
  /// commit, a wheel from the sdist without its differences, and a wheel from the commit.
  List<Observation> collect() throws InterruptedException {
    List<Observation> files = describeFiles();
    if (sdist.hasReportedDifferences()
        && (needsBuild(files) || sdistNeedsBuild(files))
        && canBuild()) {
      tracer.source.sdist().orElseThrow().buildSource();
      files = describeFiles();
    }
    List<Observation> sources = tracer.isBuilt ? sdist.describeByBuilding() : describeSdist(files);
    if (needsBuild(files) && sdist.buildWithoutUnusedFiles()) {
      files = describeFiles();
    }
    // Do not compile a published wheel's source: users choose `only-binary` to avoid compiling.
    if (needsBuild(files)
        && !needsBuild(sources)
        && tracer.archive.isWheel()
        && (tracer.isBuilt || !sdist.hasMachineCode())
        && canBuild()) {
      tracer.buildSource();
      files = describeFiles();
    }
    // Build the old release too. If that build reproduces an old file, a build must also reproduce
    // the update's version of it, which is then no longer tolerated as a generated file.
    if (files.stream().anyMatch(this::isGeneratedCodeOrData) && canBuild()) {
      evidence.previousFiles.buildOldSource();
      files = describeFiles();
    }
    return Stream.concat(files.stream(), sources.stream()).toList();
  }

  private boolean needsBuild(List<Observation> files) {
    return files.stream()
        .anyMatch(file ->
            isGeneratedCodeOrData(file)
                || (file.facts().contains(Fact.DIFFERS)
                    && FileTable.findRow(file).outcome() == Outcome.STOPPED));
  }

  /// Whether the file is generated code or data that a build might explain. Excludes type stubs and
  /// web assets, because a build that runs npm takes minutes to fail without a network.
  private boolean isGeneratedCodeOrData(Observation file) {
    return FileTable.findRow(file).reason().isGenerated()
        && tracer
            .findInstalledPath(file.path())
            .filter(path -> GeneratedData.isAsset(tracer.installed, path))
            .isEmpty();
  }

  private boolean canBuild() {
    return tracer.source.resources().canBuild();
  }

  /// Whether some file of the sdist would stop the update, or need a build to pass.
  private boolean sdistNeedsBuild(List<Observation> files) {
    return tracer.isBuilt
        ? !sdist.findCandidates().isEmpty()
        : describeSdist(files).stream()
            .anyMatch(file -> FileTable.findRow(file).outcome() == Outcome.STOPPED);
  }

  private List<Observation> describeFiles() {
    return markBesideMachineCode(evidence.describeFiles());
  }

  private List<Observation> describeSdist(List<Observation> files) {
    return sdist.describe(files, hasUncheckedMachineCode(files));
  }

  /// Whether it is worth fetching attestations. They cannot matter if every file passes.
  static boolean needsAttestations(List<Observation> files) {
    return files.stream().anyMatch(file -> FileTable.findRow(file).outcome() != Outcome.PASSED);
  }

  /// Marks the output of builds, if some of the files are unchecked machine code.
  static List<Observation> markBesideMachineCode(List<Observation> files) {
    return hasUncheckedMachineCode(files)
        ? files.stream()
            .map(file ->
                file.has(Fact.IS_BUILD_OUTPUT)
                    ? file.withAddedFacts(Set.of(Fact.BESIDE_MACHINE_CODE))
                    : file)
            .toList()
        : files;
  }

  private static boolean hasUncheckedMachineCode(List<Observation> wheelFiles) {
    return wheelFiles.stream()
        .anyMatch(file -> FileTable.findRow(file).reason() == Reason.MACHINE_CODE);
  }

  /// Returns the installed paths of the files that match the commit of a confirmed repository.
  Set<String> findCommittedFiles(List<Observation> files) {
    return files.stream()
        .filter(file -> file.archive().equals(tracer.archive.fileName()))
        .filter(file ->
            FileTable.findRow(file).reason() == Reason.COMMIT
                || FileTable.findRow(file).reason() == Reason.BUILT)
        .flatMap(file -> tracer.findInstalledPath(file.path()).stream())
        .collect(Collectors.toSet());
  }
}
