package org.asaman.proof.machine;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The libraries that auditwheel added to a wheel, as one module reaches them. They are not proven:
/// the caller must report each.
///
/// auditwheel has patchelf rename them in the module and add their folder to its search path. The
/// proof repeats both on what it has read of the rebuilt module.
///
/// @param folder as the module's search path names it, such as `$ORIGIN/../demo.libs`
/// @param names of the files in it
public record Bundle(String folder, Set<String> names) {
  public static final Bundle NONE = new Bundle("", Set.of());

  private static final Pattern END = Pattern.compile("(-[0-9a-f]{8})?\\..*");

  /// Only what a module asks for.
  Bundle neededBy(List<String> needed) {
    return new Bundle(folder, needed.stream().filter(names::contains).collect(Collectors.toSet()));
  }

  boolean isEmpty() {
    return names.isEmpty();
  }

  /// Whether a name means one of these libraries. The rebuild links to this machine's copy, which
  /// can have another version.
  boolean has(String name, Side side) {
    return side == Side.PUBLISHED
        ? names.contains(name)
        : names.stream().map(Bundle::stem).anyMatch(stem(name)::equals);
  }

  private static String stem(String name) {
    return END.matcher(name).replaceFirst("");
  }
}
