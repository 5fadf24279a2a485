package org.asaman.apps.sync;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.apps.generate.ListedProject;
import org.asaman.apps.generate.OutputFormat;
import org.asaman.apps.generate.VerifiedFile;
import org.asaman.apps.generate.VerifiedNotes;
import org.asaman.engine.store.Owners;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.MergeConflict;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.HashedPins;
import org.asaman.formats.requirements.Release;

/// What the verified file said when the run began. In a merge conflict, both sides count.
///
/// @param hashes by releases without their local labels
/// @param inputs the digests of what these wheels were built from; none in a file of
///   `asaman-generate`
record ListedWheels(String text, Map<Release, Set<Hash>> hashes, Map<String, List<String>> inputs) {
  static final ListedWheels NONE = new ListedWheels("", Map.of(), Map.of());

  private static final String HINT =
      "restore it from your history, or delete it to list new hashes";

  static ListedWheels read(Path file, Path input) {
    if (Files.notExists(file)) {
      return NONE;
    }
    Owners.require(file, input);
    String text = HashedPins.text(file, HINT);
    try {
      List<ListedProject> all =
          MergeConflict.sides(text).stream()
              .flatMap(side ->
                  (file.toString().endsWith(".toml")
                          ? OutputFormat.PYLOCK
                          : OutputFormat.REQUIREMENTS)
                      .listed(file, side).stream())
              .toList();
      return new ListedWheels(
          text,
          all.stream()
              .collect(
                  Collectors.groupingBy(
                      one -> one.release().withoutLocal(),
                      Collectors.flatMapping(one -> one.hashes().stream(), Collectors.toSet()))),
          VerifiedNotes.inputs(text));
    } catch (AsamanException e) {
      throw AsamanException.badFile(
          file, "cannot be read (" + Wording.oneLine(e.problem()) + ")", HINT);
    }
  }

  boolean has(SyncedWheel wheel) {
    return hashes
        .getOrDefault(wheel.name().release().withoutLocal(), Set.of())
        .contains(wheel.hash());
  }

  boolean has(Release release) {
    return hashes.containsKey(release.withoutLocal());
  }

  Set<Hash> all() {
    return hashes.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
  }

  /// The inputs that it names for the wheels of this wheel's project.
  List<String> inputsOf(SyncedWheel wheel) {
    return inputs.getOrDefault(wheel.name().name().value(), List.of());
  }

  /// The releases that stay, but whose hashes change.
  Set<Release> changedBy(List<SyncedWheel> wheels) {
    Map<Release, Set<Hash>> now =
        wheels.stream()
            .collect(
                Collectors.groupingBy(
                    wheel -> wheel.name().release().withoutLocal(),
                    Collectors.mapping(SyncedWheel::hash, Collectors.toSet())));
    return now.keySet().stream()
        .filter(one -> has(one) && !Objects.equals(now.get(one), hashes.get(one)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Whether it needs no writing. Of its comments only the notes on inputs count, if it has any.
  boolean says(VerifiedFile verified, Path file) {
    return !text.isEmpty()
        && OutputFormat.REQUIREMENTS.means(text, verified, file)
        && (inputs.isEmpty() || inputs.equals(VerifiedNotes.inputs(verified.toText())));
  }
}
