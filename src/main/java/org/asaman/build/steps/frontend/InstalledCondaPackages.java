package org.asaman.build.steps.frontend;

import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.formats.config.ConfigReader;

/// The conda-forge packages and files that were installed for a hermetic build. They are looked up
/// so that a hint does not suggest installing something that is already there.
///
/// @param names the packages that are pinned for this build alone
/// @param rootfs the build's root file system
record InstalledCondaPackages(Set<String> names, Supplier<Optional<RootfsDirectory>> rootfs) {
  static final InstalledCondaPackages NONE = new InstalledCondaPackages(Set.of(), Optional::empty);

  boolean has(String condaPackage) {
    return names.contains(condaPackage);
  }

  /// Finds a library that has a version in its name, such as `hunspell-1.7` for `hunspell`.
  Optional<String> findVersionedLibrary(String name) {
    Pattern filePattern =
        Pattern.compile("lib" + Pattern.quote(name) + "(-[0-9][0-9.]*|[0-9]+\\.[0-9.]+)\\.so");
    return list("/usr/lib")
        .filter(filePattern.asMatchPredicate())
        .map(file -> file.substring("lib".length(), file.length() - ".so".length()))
        .reduce((_, newer) -> newer);
  }

  /// Finds the subdirectory of `/usr/include` that contains `header`. Returns empty if several do,
  /// because the name is then ambiguous.
  Optional<String> findHeaderFolder(String header) {
    if (!header.matches("[\\w./+-]{1,200}") || !ConfigReader.isSafeRelativePath(header)) {
      return Optional.empty();
    }
    List<String> folders =
        list("/usr/include")
            // Skip the headers of Python and the C library, which have generic names like
            // `token.h`.
            .filter(folder ->
                folder.matches(
                    "(?!python|(?:linux|sys|bits|asm|asm-generic|net|netinet|gnu|rpc)$)[\\w.+-]+"))
            .filter(folder ->
                rootfs
                    .get()
                    .filter(root ->
                        Files.isRegularFile(root.resolve("/usr/include/" + folder + "/" + header)))
                    .isPresent())
            .toList();
    return folders.size() == 1 ? Optional.of(folders.getFirst()) : Optional.empty();
  }

  private Stream<String> list(String folder) {
    return rootfs.get().stream()
        .flatMap(root -> Stream.ofNullable(root.resolve(folder).toFile().list()))
        .flatMap(Stream::of)
        .sorted();
  }
}
