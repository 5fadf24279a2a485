package org.asaman.check.update;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.check.rules.SuspiciousFileExcerptLoader;
import org.asaman.gate.FileTable;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.VerificationFinding;

/// Adds source excerpts to the files of an update that a report may quote.
///
/// @param tracer traces the update's wheel, or its sdist if the update has no wheel
record FileExcerpts(PackageUpdate update, FileTracer tracer) {
  /// Returns the files, with an excerpt for each that may stop the update. The findings of the
  /// `Tripwire` scan already quote their lines.
  List<Observation> attachTo(List<Observation> files) {
    Map<VerificationFinding, VerificationFinding> quoted = new HashMap<>();
    attach(
            files.stream().filter(file -> FileTable.findRow(file).strictOutcome().fails()),
            VerificationFinding::escalateMinor)
        .forEach(finding -> quoted.put(finding.withExcerpt(Optional.empty()), finding));
    return files.stream()
        .map(file ->
            file.finding()
                .map(finding -> quoted.get(finding.escalateMinor().withExcerpt(Optional.empty())))
                .map(file::withFinding)
                .orElse(file))
        .toList();
  }

  /// Returns a minor finding for each generated file, so that reports can name it.
  List<VerificationFinding> listNotes(List<Observation> files) {
    return attach(
            files.stream().filter(file -> FileTable.findRow(file).reason().isGenerated()),
            VerificationFinding::asMinor)
        .distinct()
        .toList();
  }

  private Stream<VerificationFinding> attach(
      Stream<Observation> files, UnaryOperator<VerificationFinding> severity) {
    List<VerificationFinding> inWheel = new ArrayList<>();
    List<VerificationFinding> inSdist = new ArrayList<>();
    files.forEach(file ->
        file.finding()
            .filter(finding -> finding.newBehavior().isEmpty())
            .map(severity)
            .ifPresent(finding ->
                (file.archive().equals(update.fileName()) && finding.path().equals(file.path())
                        ? inWheel
                        : inSdist)
                    .add(finding)));
    return Stream.concat(
        SuspiciousFileExcerptLoader.attachExcerptsFromArchive(inWheel, tracer.archive.files())
            .stream(),
        inSdist.isEmpty()
            ? Stream.empty()
            : SuspiciousFileExcerptLoader.attachExcerptsFromArchive(
                inSdist, tracer.source.sdist().orElseThrow().archive.files())
                .stream());
  }
}
