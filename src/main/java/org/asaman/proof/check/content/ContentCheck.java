package org.asaman.proof.check.content;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.FileOrigin;
import org.asaman.proof.model.FileOrigin.Kind;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import org.asaman.proof.project.Plan;
import org.asaman.proof.project.Project;
import org.asaman.proof.rules.DeclaredCode;
import org.asaman.proof.rules.Entries;
import org.asaman.proof.rules.Excerpts;
import org.asaman.proof.rules.FileRules;
import org.asaman.proof.rules.Ledger;
import org.asaman.proof.rules.Sides;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.Fingerprint;
import org.asaman.proof.tree.MappedTree;
import org.asaman.proof.tree.SdistTree;
import org.asaman.proof.tree.WheelTree;

/// Compares a wheel with the plan of its source, and so finds the origin of every file. Builds
/// nothing and runs nothing.
public final class ContentCheck {
  private static final List<String> REQUIRED = List.of("METADATA", "WHEEL", "RECORD");

  private final WheelTree wheel;
  private final Project source;
  private final String info;
  private final MappedTree found;
  private final MappedTree planned;
  private final Sides sides;
  private final Ledger ledger = new Ledger();
  private final Map<String, FileOrigin> origins = new TreeMap<>();
  private final Supplier<Map<String, String>> sourcesByContent = new Lazy<>(this::sourcesByContent);

  private ContentCheck(WheelName name, WheelTree wheel, Project source) {
    this.wheel = wheel;
    this.source = source;
    info = wheel.infoFolder(name.release());
    found = wheel.installed(name.release());
    planned = source.plan().applyTo(source.files());
    sides = Sides.ofContents(name, found, planned, source);
  }

  /// Compares an open wheel.
  ///
  /// @param source a source distribution or a commit
  /// @throws AsamanException if the wheel cannot be read
  public static Screening compare(WheelName name, WheelTree wheel, Project source) {
    return new ContentCheck(name, wheel, source).run();
  }

  private Screening run() {
    planned.prefetch(found.paths());
    found.origins().forEach(this::trace);
    for (String member : wheel.paths()) {
      if (wheel.isLink(member) || !origins.containsKey(member)) {
        origins.put(member, new FileOrigin(member, Kind.UNEXPLAINED, Optional.empty()));
        ledger.add(wheel.isLink(member) ? Rule.LINK : Rule.ADDED_FILE, member);
      }
    }
    findMissing();
    Entries.sharedDestinations(wheel).forEach(ledger::addUnlessFound);
    found
        .origins()
        .forEach((path, member) -> {
          if (!ledger.has(member) && Entries.becameExecutable(sides, path)) {
            ledger.add(Entries.executableBit(member, true));
          }
        });
    wheel.emptyFolders().stream()
        .filter(folder -> !DeclaredCode.isLibrary(source.release(), folder))
        .forEach(folder -> ledger.add(Entries.emptyFolder(folder, true, found::hasFolder)));
    Map<String, String> places = new HashMap<>();
    found.origins().forEach((path, member) -> places.put(member, path));
    String stem = info.replace(WheelTree.INFO, "");
    ledger.identify(finding -> {
      String member = finding.member();
      return sides.identify(
          sides.withNamesake(finding, places.getOrDefault(member, member)),
          wheel,
          places.getOrDefault(
              member,
              !wheel.has(member) && member.matches("\\Q" + stem + "\\E\\.(data|dist-info)/.*")
                  ? member.substring(stem.length())
                  : member));
    });
    List<Finding> findings = Excerpts.attach(ledger.all(), wheel);
    return new Screening(
            findings,
            List.copyOf(origins.values()),
            source.plan().isOpen() || source.code().mayWrite())
        .withHook(
            findings.stream().allMatch(Finding::isNote)
                ? Optional.empty()
                : source.code().hook().map(Ledger::shown));
  }

  private void trace(String path, String member) {
    if (planned.has(path) && found.fingerprint(path).equals(planned.fingerprint(path))) {
      origins.put(member, new FileOrigin(member, Kind.COPIED, Optional.of(planned.origin(path))));
      return;
    }
    origins.put(
        member,
        FileRules.explain(sides, path)
            .map(explanation ->
                new FileOrigin(
                    member,
                    kind(explanation.rule()),
                    explanation.source(),
                    Optional.of(explanation.name())))
            .orElseGet(() -> new FileOrigin(member, Kind.UNEXPLAINED, report(path, member))));
    ledger.noteIfInert(sides, path, member);
  }

  private static Kind kind(Rule rule) {
    return rule == Rule.BUILT_CODE
        ? Kind.MACHINE_CODE
        : rule == Rule.LINE_ENDS || rule == Rule.COPY || rule == Rule.SOURCE_DOCUMENT
            ? Kind.COPIED
            : Kind.GENERATED;
  }

  /// Names what is wrong with a file, and returns the source that it resembles.
  private Optional<String> report(String path, String member) {
    if (ledger.metadata(sides, path, member)) {
      return Optional.empty();
    }
    if (planned.has(path)) {
      ledger.changed(Rule.CHANGED_FILE, sides, path, member);
      return Optional.of(planned.origin(path));
    }
    if (path.matches("\\.dist-info/(METADATA|WHEEL|RECORD)")) {
      ledger.add(path.endsWith("/RECORD") ? Rule.FOREIGN_RECORD : Rule.MALFORMED_METADATA, member);
    } else if (DeclaredCode.isMachineCode(found, path) && copyOf(path).isEmpty()) {
      ledger.add(Rule.UNEXPECTED_MACHINE_CODE, member);
    } else if (FileRole.runsAtStart(member)) {
      ledger.add(
          Finding.of(Rule.ADDED_FILE, member)
              .naming(Ledger.addedLine(found.head(path, 4096), new byte[0])));
    } else {
      Optional<String> input =
          Optional.of(path.replaceFirst("\\.mo$", ".po").replaceFirst("\\.gz$", ""))
              .filter(other -> !other.equals(path))
              .flatMap(sides::source);
      Optional<String> copy = input.or(() -> copyOf(path));
      Rule rule =
          input.isPresent()
              ? Rule.GENERATED_FILE
              : copy.isPresent() ? Rule.MISPLACED_FILE : Rule.ADDED_FILE;
      ledger.add(
          Finding.of(rule, member).naming(copy.map(Ledger::shown).map(Fact.SourceFile::new)));
      return input;
    }
    return Optional.empty();
  }

  private Optional<String> copyOf(String path) {
    Fingerprint content = found.fingerprint(path);
    return Optional.ofNullable(sourcesByContent.get().get(content.lines()))
        .filter(_ -> content.size() > 0 && !path.startsWith(WheelTree.INFO));
  }

  /// A commit would have to fetch every file for this.
  private Map<String, String> sourcesByContent() {
    Map<String, String> paths = new HashMap<>();
    if (source.files() instanceof SdistTree sdist) {
      sdist.paths().forEach(path -> paths.putIfAbsent(sdist.fingerprint(path).lines(), path));
    }
    return paths;
  }

  /// A missing file can change behaviour, as when an import falls back to weaker code.
  private void findMissing() {
    Set<String> folders =
        found.paths().stream()
            .filter(path -> path.endsWith(".py"))
            .map(FilePaths::folder)
            .collect(Collectors.toSet());
    source
        .plan()
        .files()
        .forEach((path, entry) -> {
          boolean needed =
              entry.need() == Plan.Need.ALWAYS
                  || (entry.need() == Plan.Need.WITH_FOLDER
                      && folders.contains(FilePaths.folder(path)));
          if (needed && !found.has(path) && FileRules.explain(sides, path).isEmpty()) {
            ledger.missing(
                Rule.MISSING_MODULE,
                path.startsWith(WheelTree.DATA) ? info.replace(WheelTree.INFO, "") + path : path);
          }
        });
    REQUIRED.stream()
        .map(info::concat)
        .filter(member -> !wheel.has(member))
        .forEach(member -> ledger.missing(Rule.MALFORMED_METADATA, member));
    if (!wheel.has(info + "entry_points.txt")) {
      ledger.metadata(sides, WheelTree.INFO + "entry_points.txt", info + "entry_points.txt");
    }
  }
}
