package org.asaman.build.source.crates;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.pins.RegistryCrate;

/// The exact Rust crates that one Python package is built with, as saved in the build lock or in a
/// wheel's build record.
///
/// @param generatedLocks the contents of the `Cargo.lock` files that asaman generated, by path;
///   empty if the package ships its own
/// @param otherCrates the crates from git and the vendored ones. Build records and older locks do
///   not list them
public record LockedCrates(
    List<RegistryCrate> crates,
    List<OtherCrate> otherCrates,
    SortedMap<String, String> generatedLocks) {
  /// The value for a package that uses no crates.
  public static final LockedCrates NONE = new LockedCrates(List.of(), List.of(), new TreeMap<>());

  public LockedCrates {
    crates = crates.stream().sorted().toList();
    otherCrates = otherCrates.stream().sorted().toList();
  }

  public boolean isEmpty() {
    return crates.isEmpty() && otherCrates.isEmpty();
  }

  /// Whether a crate has one of these names. Like Python, Cargo's registry treats `-` and `_`
  /// alike.
  public boolean hasAnyOf(Set<ProjectName> names) {
    return Stream.concat(
            crates.stream().map(RegistryCrate::name), otherCrates.stream().map(OtherCrate::name))
        .anyMatch(crate -> isAnyOf(crate, names));
  }

  public static boolean isAnyOf(String crate, Set<ProjectName> names) {
    return names.stream().map(ProjectName::value).anyMatch(ProjectName.normalize(crate)::equals);
  }
}
