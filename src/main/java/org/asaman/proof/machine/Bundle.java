package org.asaman.proof.machine;

import java.util.Set;
import org.asaman.formats.wheel.BundledLibrary;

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

  boolean isEmpty() {
    return names.isEmpty();
  }

  /// Whether the published file's name means the library that the rebuilt file needs. The rebuild
  /// links to this machine's copy, which can have another version.
  boolean isRenamed(String ours, String theirs) {
    return names.contains(theirs) && stem(ours).equals(stem(theirs));
  }

  private static String stem(String name) {
    return BundledLibrary.originalName(name).replaceFirst("\\..*", "");
  }
}
