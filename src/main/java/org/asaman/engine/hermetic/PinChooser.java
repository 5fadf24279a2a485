package org.asaman.engine.hermetic;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.store.Store;
import org.asaman.engine.toolchain.CondaForge;
import org.asaman.engine.toolchain.CondaPackage;
import org.asaman.engine.toolchain.PackagePins;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.engine.toolchain.ToolchainSpec.Component;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// Chooses what the hermetic build of one package gets. No other package has a say in it.
///
/// @param shared the packages that all builds get
/// @param index of the source distributions, and of the wheels beside them
/// @param refresh whether earlier answers of conda-forge are ignored
public record PinChooser(
    Store store,
    CondaForge channel,
    PinnedToolchain shared,
    PackageIndex index,
    Map<String, String> markers,
    boolean refresh) {
  /// What build scripts expect wherever there is a compiler.
  private static final List<String> WITH_COMPILER =
      List.of("diffutils", "gawk", "gzip", "make", "patch", "pkg-config", "which", "zlib");

  public PackagePins of(SourcePackage source) {
    SourceNeeds needs = new SourceNeeds(source, store);
    List<String> tools =
        new ArrayList<>(source.isFolder() || source.isCommit() ? List.of("git") : List.of());
    Optional<List<String>> setting = source.config().libraries();
    List<String> added =
        setting.orElse(List.of()).stream().filter(text -> !text.startsWith("!")).toList();
    boolean compiles =
        publishesMachineCode(source)
            .orElseGet(() ->
                needs.hasNativeCode()
                    || !needs.speedUps().isEmpty()
                    || needs.external(markers).isPresent());
    if (!compiles && added.isEmpty()) {
      return tools.isEmpty()
          ? PackagePins.NONE
          : new PackagePins(resolve(source, tools, List.of()), List.of());
    }
    tools.addAll(compilers(needs));
    tools.addAll(added);
    Set<String> decided =
        setting.orElse(List.of()).stream().map(PinChooser::name).collect(Collectors.toSet());
    List<String> found =
        setting.filter(List::isEmpty).isPresent()
            ? List.of()
            : libraries(source, needs).stream().filter(text -> !isAmong(text, decided)).toList();
    return new PackagePins(resolve(source, tools, found), compiles ? needs.speedUps() : List.of());
  }

  /// Whether the release has a wheel for some platform; empty if it has no wheel at all.
  private Optional<Boolean> publishesMachineCode(SourcePackage source) {
    if (source.kind() != SourcePackage.Kind.ARCHIVE) {
      return Optional.empty();
    }
    List<String> files =
        index.project(source.name()).stream()
            .flatMap(project -> project.files().stream())
            .filter(file -> file.version(source.name()).equals(Optional.of(source.version())))
            .map(DistributionFile::filename)
            .toList();
    List<String> wheels = files.stream().filter(name -> name.endsWith(".whl")).toList();
    return wheels.isEmpty() || !files.contains(source.sdist().fileName())
        ? Optional.empty()
        : Optional.of(wheels.stream().anyMatch(name -> !name.endsWith("-any.whl")));
  }

  private List<String> compilers(SourceNeeds needs) {
    List<String> all = new ArrayList<>(WITH_COMPILER);
    all.add(shared.spec().requirement(Component.GCC));
    all.add(shared.spec().requirement(Component.BINUTILS));
    if (needs.hasRust() || needs.external(markers).orElse(List.of()).contains("rust")) {
      all.add(shared.spec().requirement(Component.RUST));
    }
    if (needs.hasFortran()) {
      all.add("gfortran_impl_linux-64");
    }
    return all;
  }

  /// What the source declares, or else what conda-forge's own build of it needs.
  private List<String> libraries(SourcePackage source, SourceNeeds needs) {
    Optional<Release> release =
        source.isFolder()
            ? needs.declaredName().map(name -> new Release(name, Version.parse("9999")))
            : Optional.of(source.release());
    return Stream.of(
            needs
                .external(markers)
                .or(() -> release.map(channel::libraries))
                .orElse(List.of())
                .stream()
                .flatMap(text ->
                    KnownNeeds.LIBRARY.of(name(text)::equals).orElse(List.of(text)).stream())
                .toList(),
            release
                .flatMap(one -> KnownNeeds.PROJECT.of(one.name().value()::equals))
                .orElse(List.of()),
            KnownNeeds.CRATE.of(needs::locksCrate).orElse(List.of()),
            KnownNeeds.WORD.of(needs::calls).orElse(List.of()))
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /// The versions that conda-forge built with are known to work, but may not fit today's Python.
  private List<CondaPackage> resolve(SourcePackage source, List<String> tools, List<String> found) {
    try {
      return channel.resolve(
          shared, Stream.concat(tools.stream(), found.stream()).toList(), refresh);
    } catch (AsamanException e) {
      if (!(e.problem() instanceof Problem.NotFound missing)) {
        throw e;
      }
      List<String> anyVersion = found.stream().map(PinChooser::name).toList();
      if (!anyVersion.equals(found)) {
        return resolve(source, tools, anyVersion);
      }
      throw new AsamanException(
          new Problem.NotFound(
              source.subject() + ": its compilers and libraries",
              missing.where(),
              "correct the setting 'libraries' of the package, where \"!NAME\" leaves one out"),
          e);
    }
  }

  /// A library goes with the packages of its headers and of its ABI, such as `libxml2-16`.
  private static boolean isAmong(String requirement, Set<String> names) {
    String name = name(requirement);
    return Stream.of(name, name.replaceFirst("-(devel|\\d+)$", "")).anyMatch(names::contains);
  }

  private static String name(String requirement) {
    return requirement.replaceFirst("^!?([a-z0-9_.+-]+).*", "$1");
  }
}
