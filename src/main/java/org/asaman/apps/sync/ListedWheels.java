package org.asaman.apps.sync;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.apps.generate.ListedProject;
import org.asaman.apps.generate.OutputFormat;
import org.asaman.apps.generate.VerifiedNotes;
import org.asaman.engine.store.Owners;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.MergeConflict;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.Table;

/// What the verified file said when the run began. In a merge conflict, both sides count.
///
/// @param releases without their local labels
/// @param inputs the digests of what these wheels were built from; none in a file of
///   `asaman-generate`
record ListedWheels(String text, Set<Hash> hashes, Set<Release> releases, List<String> inputs) {
  private static final String HINT =
      "restore it from your history, or delete it to list new hashes";

  static ListedWheels read(SyncRequest request) {
    Path file = request.verifiedFile();
    if (Files.notExists(file)) {
      return new ListedWheels("", Set.of(), Set.of(), List.of());
    }
    Owners.require(file, request.input());
    String text = Table.text(file, Table.LOCK_LIMIT, HINT);
    try {
      List<ListedProject> all =
          MergeConflict.sides(text).stream()
              .flatMap(side -> OutputFormat.REQUIREMENTS.listed(file, side).stream())
              .toList();
      return new ListedWheels(
          text,
          all.stream().flatMap(one -> one.hashes().stream()).collect(Collectors.toSet()),
          all.stream().map(one -> one.release().withoutLocal()).collect(Collectors.toSet()),
          VerifiedNotes.inputs(text));
    } catch (AsamanException e) {
      throw AsamanException.badFile(
          file, "cannot be read (" + Wording.oneLine(e.problem()) + ")", HINT);
    }
  }

  boolean has(SyncedWheel wheel) {
    return hashes.contains(wheel.hash());
  }
}
