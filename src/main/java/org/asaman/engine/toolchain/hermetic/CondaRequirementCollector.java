package org.asaman.engine.toolchain.hermetic;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.platform.DistroPackageNames;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.CondaRequirement;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.engine.toolchain.conda.ToolchainSpec.Component;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// What a source and its settings ask of conda-forge.
record CondaRequirementCollector(SourcePackage source, NativeDependencyScanner needs, Map<String, String> markers) {
  /// What build scripts expect wherever there is a compiler.
  private static final List<String> WITH_COMPILER =
      List.of("diffutils", "gawk", "gzip", "make", "patch", "pkg-config", "which", "zlib");

  List<String> git() {
    return source.isFolder() || source.isCommit() ? List.of("git") : List.of();
  }

  /// Those that the setting `libraries` names.
  List<CondaRequirement> added() {
    return setting()
        .filter(text -> !text.startsWith("!"))
        .map(CondaRequirement.Kind.NAMED::of)
        .toList();
  }

  /// The names that it leaves out.
  List<String> leftOut() {
    return setting().filter(text -> text.startsWith("!")).map(PackageConfig::libraryName).toList();
  }

  private Stream<String> setting() {
    return source.config().libraries().stream().flatMap(List::stream);
  }

  List<String> compilers(ToolchainSpec spec) {
    List<String> all = new ArrayList<>(WITH_COMPILER);
    all.add(spec.requirement(Component.GCC));
    all.add(spec.requirement(Component.BINUTILS));
    if (needsRust()) {
      all.add(spec.requirement(Component.RUST));
    }
    if (needs.hasFortran()) {
      all.add(Platform.BUILD_HOST.condaPackage("gfortran_impl"));
    }
    return all;
  }

  boolean needsRust() {
    return needs.hasRust()
        || needs.external(markers).orElse(List.of()).stream()
            .map(PackageConfig::libraryName)
            .anyMatch("rust"::equals);
  }

  /// The libraries that the source declares, or else those of conda-forge's own build of it. The
  /// source's files add to them.
  List<CondaRequirement> found(Function<Release, List<String>> channel) {
    return found(channel, /* all= */ false);
  }

  /// Like [#found(Function)], but the source's files also count where the channel names libraries.
  /// The check of a lock needs this, because the channel changes over time.
  List<CondaRequirement> allCandidates(Function<Release, List<String>> channel) {
    return found(channel, /* all= */ true);
  }

  private List<CondaRequirement> found(Function<Release, List<String>> channel, boolean all) {
    Optional<Release> release = release();
    Optional<List<String>> declared = needs.external(markers);
    List<CondaRequirement> known =
        declared
            .or(() -> release.map(CondaRequirementCollector::inChannel).map(channel))
            .orElse(List.of())
            .stream()
            .map(CondaRequirement.Kind.FOUND::of)
            .flatMap(CondaRequirementCollector::mapped)
            .toList();
    Set<String> families = LibraryCompatibilityCheck.families(known);
    Stream<CondaRequirement> scanned =
        Stream.concat(
                needs.scan().byHeaders().stream(),
                needs.scan().byScripts().stream()
                    .filter(_ -> declared.isEmpty() && (all || known.isEmpty())))
            .flatMap(CondaRequirementCollector::mapped)
            .filter(one ->
                all || one.names().map(LibraryCompatibilityCheck::family).noneMatch(families::contains));
    Stream<CondaRequirement> listed =
        Stream.of(
                // Locks with the first rules have no defaults, but may have these libraries.
                release.flatMap(
                    one -> HermeticBuildRules.SECOND.defaults(Platform.BUILD_HOST).of(one).libraries()),
                KnownNativeDependencies.CRATE.of(needs::locksCrate),
                KnownNativeDependencies.WORD.of(needs::calls))
            .flatMap(Optional::stream)
            .flatMap(List::stream)
            .map(CondaRequirement.Kind.FOUND::of);
    return undecided(Stream.of(known.stream(), listed, scanned).flatMap(Function.identity()));
  }

  /// The packages that have these pkg-config files.
  List<CondaRequirement> providers(Collection<String> pkgConfigNames) {
    return undecided(
        pkgConfigNames.stream()
            .flatMap(name -> BuildScriptScanner.provider(DistroPackageNames.Kind.DEPENDENCY, name).stream())
            .flatMap(CondaRequirementCollector::mapped));
  }

  /// The libraries under the names that the source or the channel gives them. Locks with the first
  /// rules may have these.
  List<CondaRequirement> unmapped(Function<Release, List<String>> channel) {
    return undecided(
        needs.external(markers).or(() -> release().map(channel)).orElse(List.of()).stream()
            .map(CondaRequirement.Kind.FOUND::of));
  }

  private Optional<Release> release() {
    return source.isFolder()
        ? needs.declaredName().map(name -> new Release(name, Version.parse("9999")))
        : Optional.of(source.release());
  }

  private static Release inChannel(Release release) {
    return KnownNativeDependencies.PROJECT
        .of(release.name().value()::equals)
        .map(names -> new Release(ProjectName.of(names.getFirst()), release.version()))
        .orElse(release);
  }

  private static Stream<CondaRequirement> mapped(CondaRequirement request) {
    String name = PackageConfig.libraryName(request.requirement());
    String bounds =
        request.kind() == CondaRequirement.Kind.FOUND
            ? request.requirement().substring(name.length())
            : "";
    return KnownNativeDependencies.LIBRARY
        .of(row -> request.names().anyMatch(row::equals))
        .map(others ->
            others.stream()
                .map(other -> CondaRequirement.Kind.FOUND.of(other.replace(" BOUNDS", bounds))))
        .orElseGet(() -> Stream.of(request));
  }

  /// Without those that the setting replaces or leaves out. A library goes with the packages of its
  /// headers and of its ABI, such as `libxml2-16`.
  private List<CondaRequirement> undecided(Stream<CondaRequirement> requests) {
    Set<String> decided = setting().map(PackageConfig::libraryName).collect(Collectors.toSet());
    return source.config().libraries().filter(List::isEmpty).isPresent()
        ? List.of()
        : requests
            .filter(one -> one.names().allMatch(name -> name.matches("[a-z0-9][a-z0-9_.-]*")))
            .filter(one ->
                one.names()
                    .noneMatch(name ->
                        decided.contains(name)
                            || decided.contains(name.replaceFirst("-(devel|\\d+)$", ""))))
            .distinct()
            .toList();
  }
}
