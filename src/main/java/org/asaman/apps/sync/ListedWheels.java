package org.asaman.apps.sync;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.asaman.apps.generate.ListedProject;
import org.asaman.apps.generate.OutputFormat;
import org.asaman.apps.generate.VerifiedFile;
import org.asaman.apps.generate.VerifiedNotes;
import org.asaman.apps.generate.WheelNote;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.WheelPlace;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.store.Owners;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.MergeConflict;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.HashedPins;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;

/// What the verified file said when the run began. In a merge conflict, both sides count.
///
/// @param hashes by releases without their local labels
/// @param inputs the digests of what these wheels were built from; none in a file of
///   `asaman-generate`
/// @param notes on the own wheels, by the same releases
/// @param assumed the seals that count for releases without notes. They are never written
record ListedWheels(
    String text,
    Map<Release, Set<Hash>> hashes,
    Map<String, List<String>> inputs,
    Map<Release, List<WheelNote>> notes,
    Set<String> assumed) {
  static final ListedWheels NONE = new ListedWheels("", Map.of(), Map.of(), Map.of(), Set.of());

  private static final String UNKNOWN = "unknown";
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
          VerifiedNotes.inputs(text),
          byRelease(VerifiedNotes.wheels(text)),
          Set.of());
    } catch (AsamanException e) {
      throw AsamanException.badFile(
          file, "cannot be read (" + Wording.oneLine(e.problem()) + ")", HINT);
    }
  }

  private static Map<Release, List<WheelNote>> byRelease(List<WheelNote> all) {
    return all.stream()
        .collect(
            Collectors.groupingBy(
                note -> WheelName.parse(note.fileName()).release().withoutLocal()));
  }

  /// Earlier versions wrote no notes on wheels. This takes their hashes to fit the lock as it is
  /// now, unless they are those of published wheels, or a record says otherwise.
  ListedWheels assuming(List<PlannedWheel> planned, SyncRequest request) {
    Set<String> seals = new HashSet<>();
    for (PlannedWheel one : planned) {
      if (one.isMissing()
          && one.wheel().filter(wheel -> has(wheel) && wheel.record().isPresent()).isPresent()) {
        continue;
      }
      one.entry().map(LockedPackage::release).filter(release -> notesOf(release).isEmpty()).stream()
          .flatMap(release -> hashesOf(release).stream())
          .filter(hash ->
              !one.line().hashes().contains(hash) && !one.line().wheelHashes().contains(hash))
          .forEach(hash -> seals.add(one.seal(hash, request)));
    }
    return new ListedWheels(text, hashes, inputs, notes, seals);
  }

  private Set<Hash> hashesOf(Release release) {
    return hashes.getOrDefault(release.withoutLocal(), Set.of());
  }

  List<WheelNote> notesOf(Release release) {
    return notes.getOrDefault(release.withoutLocal(), List.of());
  }

  /// The listed files that may be the wheel of a line, as its lock describes it.
  List<WheelPlace.Wanted> wanted(PlannedWheel one, SyncRequest request) {
    Release release = one.release().orElseThrow();
    List<WheelPlace.Wanted> all = new ArrayList<>();
    for (Hash hash : new TreeSet<>(hashesOf(release))) {
      if (one.published().isPresent()) {
        DistributionFile file = one.published().get();
        if (file.hashes().equals(List.of(hash))) {
          all.add(
              new WheelPlace.Wanted(
                  release,
                  hash,
                  Optional.of(file.filename()),
                  file.size().orElse(WheelPlace.MOST_BYTES)));
        }
        continue;
      }
      String seal = one.seal(hash, request);
      if (assumed.contains(seal)) {
        all.add(new WheelPlace.Wanted(release, hash, Optional.empty(), WheelPlace.MOST_BYTES));
      }
      notesOf(release).stream()
          .filter(note -> note.seal().equals(Optional.of(seal)))
          .forEach(note ->
              all.add(
                  new WheelPlace.Wanted(release, hash, Optional.of(note.fileName()), note.size())));
    }
    return all;
  }

  /// The same wheel as an own one, if it is listed for this very lock. It needs no record for that.
  Optional<SyncedWheel> asOwn(SyncedWheel wheel, PlannedWheel one, SyncRequest request) {
    String seal = one.seal(wheel.hash(), request);
    return notesOf(wheel.name().release()).stream()
        .filter(
            note -> note.seal().equals(Optional.of(seal)) && wheel.file().endsWith(note.fileName()))
        .map(WheelNote::inputs)
        .findFirst()
        .or(() ->
            Optional.of(someInputs(wheel))
                .filter(_ -> assumed.contains(seal) && wheel.hasItsName()))
        .map(wheel::withInputs);
  }

  /// Without notes, nothing ties one of a project's inputs to a hash. They are written sorted, so
  /// any order will do.
  private String someInputs(SyncedWheel wheel) {
    List<Hash> all = List.copyOf(new TreeSet<>(hashesOf(wheel.name().release())));
    List<String> known = inputs.getOrDefault(wheel.name().name().value(), List.of());
    return known.size() == all.size() ? known.get(all.indexOf(wheel.hash())) : UNKNOWN;
  }

  /// The releases whose notes differ from these. No notes are no difference.
  List<String> withOtherNotes(List<WheelNote> right) {
    Function<List<WheelNote>, Set<List<?>>> facts =
        all ->
            all.stream()
                .map(note -> List.of(note.fileName(), note.size(), note.seal()))
                .collect(Collectors.toSet());
    return byRelease(right).entrySet().stream()
        .filter(one ->
            !notesOf(one.getKey()).isEmpty()
                && !facts.apply(notesOf(one.getKey())).equals(facts.apply(one.getValue())))
        .map(one -> one.getKey() + " has the note of another wheel")
        .sorted()
        .toList();
  }

  /// Whether it lists a wheel as an own one.
  boolean describes(SyncedWheel wheel) {
    return has(wheel) && hasName(wheel);
  }

  boolean hasName(SyncedWheel wheel) {
    return notesOf(wheel.name().release()).stream()
        .anyMatch(note -> wheel.file().endsWith(note.fileName()));
  }

  boolean has(SyncedWheel wheel) {
    return hashesOf(wheel.name().release()).contains(wheel.hash());
  }

  boolean has(Release release) {
    return hashes.containsKey(release.withoutLocal());
  }

  Set<Hash> all() {
    return hashes.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
  }

  /// The inputs that it names for the wheels of this wheel's project.
  List<String> inputsOf(SyncedWheel wheel) {
    return inputs.getOrDefault(wheel.name().name().value(), List.of()).stream()
        .filter(word -> !word.equals(UNKNOWN))
        .toList();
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

  /// Whether it needs no writing. Of its comments only the notes count, if it has any or
  /// `needsNotes`.
  boolean says(VerifiedFile verified, Path file, boolean needsNotes) {
    String now = verified.toText();
    return !text.isEmpty()
        && OutputFormat.REQUIREMENTS.means(text, verified, file)
        && ((notes.isEmpty() && !needsNotes) || notes.equals(byRelease(VerifiedNotes.wheels(now))))
        && (inputs.isEmpty() || inputs.equals(VerifiedNotes.inputs(now)));
  }
}
