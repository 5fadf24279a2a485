package org.asaman.engine.plan.buildrecord;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.build.frontend.BuildEnvironmentVariables;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedRequirement;
import org.asaman.engine.service.request.BuildDepsMode;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.PrintableText;
import org.asaman.formats.requirements.GitSource;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;

/// Compares the inputs in a build record with those that the user's files give. It leaves out what
/// describes the builder's machine, such as the compiler of a build that is not hermetic.
public final class BuildRecordComparison {
  private static final int LONGEST = 300;

  private final ExpectedBuildInputs expected;
  private final BuildRecord.Inputs recorded;
  private final Set<Mismatch> found = new LinkedHashSet<>();

  BuildRecordComparison(ExpectedBuildInputs expected, BuildRecord.Inputs recorded) {
    this.expected = expected;
    this.recorded = recorded;
  }

  /// One input that differs. A side that lacks it is empty.
  public record Mismatch(String input, String recorded, String expected) {
    @Override
    public String toString() {
      String theirs = PrintableText.cut(recorded, LONGEST);
      String ours = PrintableText.cut(expected, LONGEST);
      return PrintableText.cut(input, LONGEST)
          + " "
          + (ours.isEmpty()
              ? theirs + " is only in the record"
              : theirs.isEmpty()
                  ? ours + " is not in the record"
                  : "is " + theirs + " in the record, not " + ours);
    }
  }

  List<Mismatch> mismatches() {
    expected.line().ifPresent(this::source);
    expected
        .locked()
        .ifPresent(locked -> {
          tools(locked.lock(), locked.entry());
          compareLists(
              "wrap", recorded.wraps().orElse(List.of()), locked.entry().pins().wrapLines());
          toolchain(locked.lock().toolchain().map(shared -> shared.with(locked.entry().pins())));
          locked.entry().source().ifPresent(_ -> dependency(locked.entry()));
        });
    settings();

    variables();
    return List.copyOf(found);
  }

  private void source(RequirementLine line) {
    List<String> hashes =
        line.hashes().stream()
            .filter(hash -> hash.algorithm().equals("sha256"))
            .map(Hash::hex)
            .toList();
    boolean otherHash =
        !hashes.isEmpty()
            && hashes.size() == line.hashes().size()
            && !hashes.contains(recorded.sdist().sha256());
    boolean otherCommit =
        line.target() instanceof RequirementTarget.Git git
            && !recorded.sdist().filename().endsWith(git.source().archiveSuffix());
    if (expected.locked().map(one -> !one.entry().satisfies(line)).orElse(otherHash || otherCommit)) {
      found.add(new Mismatch("sdist", sdist(), "that of " + line.origin()));
    }
  }

  private String sdist() {
    return recorded.sdist().filename() + " sha256:" + recorded.sdist().sha256();
  }

  private void dependency(LockedPackage entry) {
    BuildRecord.BuildSystem system = recorded.buildSystem();
    if (!expected.wheel().release().isBuildOf(entry.release())) {
      compare("version", expected.wheel().version(), entry.release().version());
    }
    compare(
        "sdist",
        sdist(),
        entry.sdist().filename() + " sha256:" + entry.sdist().sha256().orElseThrow());
    compare("build-backend", system.buildBackend(), entry.backend());
    compareLists("backend-path", system.backendPath(), entry.backendPath());
    compareLists(
        "requirement",
        system.requires(),
        entry.requires().stream().map(text -> Requirement.parse(text).toString()).toList());
    compareLists(
        "dynamic requirement",
        system.dynamicRequires().stream().sorted().toList(),
        entry.dynamicRequires());
    compareLists(
        "crate",
        recorded.crates(),
        entry.crates().crates().stream().map(Object::toString).toList());
    compareMaps("file", digests(recorded.cargoLocks()), digests(entry.crates().madeLocks()));
    compareLists(
        "setting",
        system.settings(),
        Stream.concat(entry.settings().stream(), entry.installer().lockLines().stream()).toList());
  }

  private static Map<String, String> digests(Map<String, String> files) {
    return byName(
        files.entrySet(),
        Map.Entry::getKey,
        file -> "sha256:" + Digest.ofUtf8(file.getValue()).hash());
  }

  private void tools(BuildLock lock, LockedPackage entry) {
    List<BuildRecord.Requirement> tools = recorded.buildRequirements();
    compareMaps(
        "build tool",
        byName(tools, BuildRecord.Requirement::name, tool -> spelledAsIn(entry, tool)),
        byName(
            entry.buildRequirements(),
            tool -> tool.name().value(),
            tool -> tool.version().toString()));
    for (PinnedBuildRequirement pin : lock.toolPins(entry)) {
      tools.stream()
          .filter(tool -> is(pin.release(), tool) && !isLocked(tool, pin, lock))
          .forEach(tool ->
              found.add(
                  new Mismatch(
                      "build tool " + tool.name(),
                      "%s sha256:%s (%s)".formatted(tool.filename(), tool.sha256(), tool.from()),
                      "a file of the lock")));
    }
  }

  private static boolean is(Release release, BuildRecord.Requirement tool) {
    return release.name().value().equals(tool.name())
        && Version.tryParse(tool.version()).equals(Optional.of(release.version()));
  }

  /// `1.0` and `1.0.0` are one version.
  private static String spelledAsIn(LockedPackage entry, BuildRecord.Requirement tool) {
    return entry.buildRequirements().stream()
        .filter(one -> is(one, tool))
        .map(one -> one.version().toString())
        .findFirst()
        .orElse(tool.version());
  }

  /// No lock has the hash of a tool that asaman builds.
  private static boolean isLocked(BuildRecord.Requirement tool, PinnedBuildRequirement pin, BuildLock lock) {
    LockedRequirement locked = lock.requirement(pin.release());
    return (locked.isFromProject() && !tool.from().equals(BuildToolWheel.Origin.INDEX.toString()))
        || (tool.from().equals(BuildToolWheel.Origin.SOURCE.toString())
            ? locked.isSourceOnly() || (lock.fromSource() && !locked.isBinaryAllowed())
            : lock.filesFor(pin).orElseThrow().stream()
                .anyMatch(file ->
                    file.filename().equals(tool.filename())
                        && file.sha256().orElse(tool.sha256()).equals(tool.sha256())));
  }

  private void toolchain(Optional<PinnedToolchain> pinned) {
    Optional<BuildRecord.Compilers> used = recorded.pinnedToolchain();
    compare(
        "toolchain",
        used.map(BuildRecord.Compilers::spec).orElse(""),
        pinned.map(one -> one.spec().toString()).orElse(""));
    if (used.isPresent() && pinned.isPresent()) {
      compareMaps(
          "conda package",
          condaPackages(used.get().packages()),
          condaPackages(pinned.get().packageLines()));
    }
    if (pinned.filter(one -> one.spec().isHermetic()).isPresent()) {
      compare("root", recorded.root().map(BuildRecord.Root::digest).orElse(""), "");
    }
  }

  private static Map<String, String> condaPackages(List<String> lines) {
    return byName(
        lines,
        line ->
            ExceptionTranslator.parse(() -> CondaPackage.parse(line).qualifiedName())
                .orElse("with a malformed line"),
        line -> line);
  }

  static boolean isHermetic(BuildRecord.Inputs inputs) {
    return inputs
        .pinnedToolchain()
        .filter(pinned -> pinned.spec().contains(ToolchainSpec.Component.PYTHON + "="))
        .isPresent();
  }

  /// Settings that only limit the choice of tools often come from the builder's own configuration.
  private void settings() {
    BuildRecord.BuildSystem system = recorded.buildSystem();
    PackageConfig config = expected.config(recorded);
    compareLists(
        "setting",
        system.settings().stream()
            .filter(fact ->
                InstallerSettings.Kind.fromLine(fact).map(InstallerSettings.Kind::addsBuildInput).orElse(true))
            .toList(),
        config.lockLinesWith(expected.settings().additions()));
    compareMaps(
        "config setting",
        system.configSettings(),
        PackageConfig.mergeMaps(expected.settings().configSettings(), config.configSettings()));
    compare("allow-network", recorded.network(), config.allowsNetwork());
    if (expected.line().isPresent()) {
      compare(
          "build-tag",
          expected.wheel().hasAutoBuildTag() ? "auto" : "",
          config.autoBuildTag() ? "auto" : "");
    }
  }

  /// No lock pins these, so only a setting takes the choice from the builder.
  List<Mismatch> overriddenSettings() {
    Config config = expected.installer().config();
    BuildSettings.readEpoch(config)
        .ifPresent(time -> compare("source-date-epoch", recorded.sourceDateEpoch(), time));
    if (config.option("--build-deps").equals(Optional.of(BuildDepsMode.SOURCE.toString()))
        && recorded.buildRequirements().stream()
            .anyMatch(tool -> tool.from().equals(BuildToolWheel.Origin.INDEX.toString()))) {
      compare("build-deps", BuildDepsMode.BINARY, BuildDepsMode.SOURCE);
    }
    if (!expected.wheel().isForAnyPlatform()) {
      config
          .option("--repair")
          .ifPresent(_ ->
              compare(
                  "repair",
                  recorded.repair().flatMap(BuildRecord.Repair::asked).isPresent(),
                  /* ours= */ true));
      config
          .option("--plat")
          .ifPresent(tag ->
              compare(
                  "plat", recorded.repair().flatMap(BuildRecord.Repair::asked).orElse(""), tag));
      config
          .option("--strip")
          .ifPresent(_ ->
              compare(
                  "strip",
                  recorded.repair().map(BuildRecord.Repair::strip).orElse(false),
                  /* ours= */ true));
    }
    return List.copyOf(found);
  }

  private void variables() {
    // The build folder has the version as the sdist spells it, which the backend may not.
    Release release =
        new Release(
            expected.wheel().name(),
            Version.tryParse(recorded.version())
                .filter(version ->
                    recorded
                        .environment()
                        .getOrDefault("HOME", "")
                        .endsWith("-" + version + "/home"))
                .orElse(expected.wheel().version()));
    // An image brings variables of its own, which a rebuild takes from the user's image.
    SortedMap<String, String> ofRoot =
        new TreeMap<>(recorded.root().isPresent() ? recorded.environment() : Map.of());
    SortedMap<String, String> variables =
        new BuildEnvironmentVariables(
                recorded.sourceDateEpoch(),
                "",
                ofRoot,
                recorded.pinnedToolchain().isPresent() && !isHermetic(recorded),
                ExpectedBuildInputs.toolchain(recorded).map(ToolchainSpec::environmentVariables).orElse(Map.of()))
            .forBuild(
                release,
                GitSource.isArchive(recorded.sdist().filename()),
                expected.switches(recorded),
                expected.variables(recorded),
                BuildVariant.NONE);
    variables.remove("PATH");
    compareMaps("variable", recorded.environment(), variables);
  }

  private static <T> Map<String, String> byName(
      Collection<T> all, Function<T, String> name, Function<T, String> value) {
    return all.stream()
        .collect(
            Collectors.groupingBy(name, Collectors.mapping(value, Collectors.joining(" and "))));
  }

  private void compare(String input, Object theirs, Object ours) {
    if (!theirs.equals(ours)) {
      found.add(new Mismatch(input, theirs.toString(), ours.toString()));
    }
  }

  private void compareMaps(String kind, Map<String, ?> theirs, Map<String, ?> ours) {
    SortedSet<String> names = new TreeSet<>(theirs.keySet());
    names.addAll(ours.keySet());
    names.removeIf(name -> Objects.equals(theirs.get(name), ours.get(name)));
    names.forEach(name ->
        found.add(
            new Mismatch(
                kind + " " + name,
                Objects.toString(theirs.get(name), ""),
                Objects.toString(ours.get(name), ""))));
  }

  private void compareLists(String kind, List<String> theirs, List<String> ours) {
    if (Set.copyOf(theirs).equals(Set.copyOf(ours))) {
      compare(kind + " order", theirs, ours);
    }
    theirs.stream()
        .filter(one -> !ours.contains(one))
        .forEach(one -> found.add(new Mismatch(kind, one, "")));
    ours.stream()
        .filter(one -> !theirs.contains(one))
        .forEach(one -> found.add(new Mismatch(kind, "", one)));
  }
}
