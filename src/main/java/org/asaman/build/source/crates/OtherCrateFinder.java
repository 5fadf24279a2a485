package org.asaman.build.source.crates;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.RegistryCrate;

/// Lists the crates of a package that come from git, or that its sdist has copies of.
///
/// The build does not depend on this list, so a manifest that cannot be read is no error.
record OtherCrateFinder(DiskCacheStore store, CrateVendorer.Request request) {
  /// `cargo vendor` and `cargo publish` add these files to a crate's directory.
  private static final List<String> MARKER_FILES =
      List.of("/.cargo-checksum.json", "/.cargo_vcs_info.json");

  /// Returns the sorted crates, without those that the build also takes from a registry.
  List<OtherCrate> find(Collection<RegistryCrate> registryCrates, List<GitCrate> gitCrates) {
    if (request.cargoFiles().isEmpty()) {
      return List.of(); // The cache has the single files only of a source with Rust code.
    }
    Set<String> registryFolders =
        registryCrates.stream().map(RegistryCrate::folderName).collect(Collectors.toSet());
    return Stream.concat(
            gitCrates.stream()
                .flatMap(crate ->
                    OtherCrate.of(crate.name(), crate.version(), OtherCrate.Origin.GIT).stream()),
            Stream.concat(
                    markedDirectories(),
                    request.cargoFiles().manifests().stream().flatMap(this::patchedDirectories))
                .distinct()
                .flatMap(directory -> readCrate(directory).stream())
                .filter(crate -> !registryFolders.contains(crate.name() + "-" + crate.version())))
        .distinct()
        .sorted()
        .toList();
  }

  private Stream<String> markedDirectories() {
    return new MerkleTreeStore(store)
        .listFiles(request.sourceTree(), "").stream()
            .filter(path -> MARKER_FILES.stream().anyMatch(path::endsWith))
            .map(ArchiveMemberPaths::parent);
  }

  /// Returns the directories that a manifest's `[patch]` table puts in the place of published
  /// crates.
  private Stream<String> patchedDirectories(String manifest) {
    return read(
        manifest,
        toml -> {
          TomlTableReader patches = toml.tableAt("patch.crates-io");
          return patches.keys().stream()
              .flatMap(name -> patches.table(name).optionalString("path").stream())
              .map(path -> ArchiveMemberPaths.normalize(manifest + "/../" + path))
              // Drop any leading `../`. As in a file system, the parent of the root is the root.
              .map(path -> path.replaceFirst("^(\\.\\.(/|\\z))++", ""))
              .toList();
        })
        .orElse(List.of())
        .stream();
  }

  private Optional<OtherCrate> readCrate(String directory) {
    return read(directory + "/Cargo.toml", toml -> toml.table("package"))
        .flatMap(table ->
            table.isString("name") && table.isString("version")
                ? OtherCrate.of(
                    table.string("name"), table.string("version"), OtherCrate.Origin.VENDORED)
                : Optional.empty());
  }

  private <T> Optional<T> read(String path, Function<TomlTableReader, T> reader) {
    return ExceptionTranslator.tryFind(() ->
        new MerkleTreeStore(store)
            .findFile(request.sourceTree(), path)
            .filter(file -> file.size() <= CargoFileReader.MAX_FILE_BYTES)
            .map(file -> reader.apply(TomlTableReader.parse(path, store.readText(file)))));
  }
}
