package org.asaman.engine.hermetic;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.toolchain.CondaPackage;
import org.asaman.engine.toolchain.ToolchainSpec;
import org.asaman.engine.toolchain.ToolchainSpec.Component;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// What a source and its settings ask of conda-forge.
record CondaRequirements(SourcePackage source, SourceNeeds needs, Map<String, String> markers) {
  /// What build scripts expect wherever there is a compiler.
  private static final List<String> WITH_COMPILER =
      List.of("diffutils", "gawk", "gzip", "make", "patch", "pkg-config", "which", "zlib");

  List<String> git() {
    return source.isFolder() || source.isCommit() ? List.of("git") : List.of();
  }

  /// Those that the setting `libraries` names.
  List<String> added() {
    return source.config().libraries().orElse(List.of()).stream()
        .filter(text -> !text.startsWith("!"))
        .toList();
  }

  List<String> compilers(ToolchainSpec spec) {
    List<String> all = new ArrayList<>(WITH_COMPILER);
    all.add(spec.requirement(Component.GCC));
    all.add(spec.requirement(Component.BINUTILS));
    if (needs.hasRust() || needs.external(markers).orElse(List.of()).contains("rust")) {
      all.add(spec.requirement(Component.RUST));
    }
    if (needs.hasFortran()) {
      all.add(Platform.PINNED.condaPackage("gfortran_impl"));
    }
    return all;
  }

  /// The libraries that asaman finds, without those that the setting replaces or leaves out.
  List<String> found(Function<Release, List<String>> channel) {
    Optional<List<String>> setting = source.config().libraries();
    Set<String> decided =
        setting.orElse(List.of()).stream().map(CondaPackage::nameIn).collect(Collectors.toSet());
    return setting.filter(List::isEmpty).isPresent()
        ? List.of()
        : libraries(channel).stream().filter(text -> !isAmong(text, decided)).toList();
  }

  /// What the source declares, or else what conda-forge's own build of it needs.
  private List<String> libraries(Function<Release, List<String>> channel) {
    Optional<Release> release =
        source.isFolder()
            ? needs.declaredName().map(name -> new Release(name, Version.parse("9999")))
            : Optional.of(source.release());
    return Stream.of(
            needs.external(markers).or(() -> release.map(channel)).orElse(List.of()).stream()
                .flatMap(text ->
                    KnownNeeds.LIBRARY
                        .of(CondaPackage.nameIn(text)::equals)
                        .orElse(List.of(text))
                        .stream())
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

  /// A library goes with the packages of its headers and of its ABI, such as `libxml2-16`.
  private static boolean isAmong(String requirement, Set<String> names) {
    String name = CondaPackage.nameIn(requirement);
    return Stream.of(name, name.replaceFirst("-(devel|\\d+)$", "")).anyMatch(names::contains);
  }
}
