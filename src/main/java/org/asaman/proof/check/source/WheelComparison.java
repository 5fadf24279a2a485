package org.asaman.proof.check.source;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.engine.git.CommitTree.Entry;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.content.ContentCheck;
import org.asaman.proof.check.content.FilePaths;
import org.asaman.proof.check.content.Fingerprint;
import org.asaman.proof.check.content.SdistFiles;
import org.asaman.proof.check.content.WheelFiles;
import org.asaman.proof.model.ContentOutcome;
import org.asaman.proof.model.FileOrigin;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;

/// Compares a wheel that has no source distribution with a commit. The commit takes the place of
/// the source distribution in [ContentCheck].
record WheelComparison(Release release, ReleaseFiles files, ProjectTree project, Leftovers left) {
  void run() {
    try (WheelFiles wheel = new WheelFiles(files.archive())) {
      String info = wheel.infoFolders().stream().findFirst().orElse("");
      SdistFiles source = source();
      ContentOutcome outcome =
          ContentCheck.compare(WheelName.parse(files.fileName()), files.archive(), source);
      GeneratedMetadata metadata = new GeneratedMetadata(release, source, project, left);
      metadata.check(info + "METADATA", files.metadataBytes());
      for (Finding found : outcome.findings()) {
        left.add(reworded(found));
        if (found.rule() == Rule.ENTRY_POINTS && source.buildFiles().mentions("entry_points")) {
          wheel.bytes(found.member()).ifPresent(content -> metadata.check(found.member(), content));
        }
      }
      outcome.origins().stream()
          .filter(origin -> origin.kind() == FileOrigin.Kind.MACHINE_CODE)
          .forEach(origin -> left.add(Rule.NOT_CHECKED, origin.path(), "it is machine code"));
    }
  }

  /// Fetches only the files that the wheel may hold in changed form.
  private SdistFiles source() {
    Map<String, Entry> entries = new TreeMap<>();
    project.walk("", path -> project.file(path).ifPresent(entry -> entries.put(path, entry)));
    Set<String> ids = entries.values().stream().map(Entry::id).collect(Collectors.toSet());
    Set<String> changed =
        files.blobIds().entrySet().stream()
            .filter(file -> !ids.contains(file.getValue()))
            .map(file -> FilePaths.name(file.getKey()).replaceFirst("\\.gz$", ""))
            .collect(Collectors.toSet());
    changed.stream()
        .filter(BuildReach::isDocument)
        .forEach(name -> project.above(name).forEach(entry -> entries.putIfAbsent(name, entry)));
    Predicate<Entry> needed =
        entry ->
            changed.contains(FilePaths.name(entry.path())) && files.withId(entry.id()).isEmpty();
    project.tree().prefetch(entries.values().stream().filter(needed).toList());
    Map<String, Fingerprint> prints = new TreeMap<>();
    entries.forEach((path, entry) ->
        prints.put(
            path,
            files
                .withId(entry.id())
                .or(() ->
                    Optional.of(entry)
                        .filter(needed)
                        .flatMap(project::content)
                        .map(WheelComparison::fingerprint))
                .orElseGet(() ->
                    new Fingerprint(entry.id(), entry.id(), 0)))); // equals no file of the wheel
    prints.put("PKG-INFO", fingerprint(files.metadataBytes()));

    return SdistFiles.of(
        project.tree().commit(),
        prints,
        path ->
            path.equals("PKG-INFO")
                ? Optional.of(files.metadataBytes())
                : Optional.ofNullable(entries.get(path)).flatMap(project::content));
  }

  private static Fingerprint fingerprint(byte[] content) {
    try {
      return Fingerprint.of(new ByteArrayInputStream(content));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Finding reworded(Finding found) {
    Rule rule =
        switch (found.rule()) {
          case ADDED_FILE, MISPLACED_FILE, UNEXPECTED_MACHINE_CODE -> Rule.NOT_IN_COMMIT;
          case CHANGED_FILE -> Rule.CHANGED_SINCE_COMMIT;
          case MISSING_MODULE -> Rule.ONLY_IN_COMMIT;
          case REQUIREMENTS, ENTRY_POINTS -> Rule.NOT_DECLARED_IN_COMMIT;
          default -> found.rule();
        };
    return new Finding(
            rule, found.member(), found.fact(), found.hosted(), found.made(), found.differences())
        .showing(found.excerpt());
  }
}
