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
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMemberSource;
import org.asaman.proof.model.WheelMemberSource.Kind;
import org.asaman.proof.project.PredictedWheelContents;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.rules.ArchiveMemberFindingFactory;
import org.asaman.proof.rules.DeclaredMachineCodeRule;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.rules.FindingExcerptLoader;
import org.asaman.proof.rules.HarmlessDifferenceRuleRegistry;
import org.asaman.proof.rules.PublishedAndExpectedFileTrees;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentFingerprint;
import org.asaman.proof.tree.PathMappedFileTree;
import org.asaman.proof.tree.SdistFileTree;
import org.asaman.proof.tree.WheelFileTree;

/// Compares a wheel with the plan of its source, and so finds the origin of every file. Builds
/// nothing and runs nothing.
public final class WheelToSdistComparer {
  private static final List<String> REQUIRED = List.of("METADATA", "WHEEL", "RECORD");

  private final WheelFileTree wheel;
  private final StaticallyAnalyzedProject source;
  private final String info;
  private final PathMappedFileTree found;
  private final PathMappedFileTree planned;
  private final PublishedAndExpectedFileTrees sides;
  private final FindingCollector ledger = new FindingCollector();
  private final Map<String, WheelMemberSource> origins = new TreeMap<>();
  private final Supplier<Map<String, String>> sourcesByContent = new Lazy<>(this::sourcesByContent);

  private WheelToSdistComparer(
      WheelName name, WheelFileTree wheel, StaticallyAnalyzedProject source) {
    this.wheel = wheel;
    this.source = source;
    info = wheel.infoFolder(name.release());
    found = wheel.installed(name.release());
    planned = source.plan().applyTo(source.files());
    sides = PublishedAndExpectedFileTrees.ofContents(name, found, planned, source);
  }

  /// Compares an open wheel.
  ///
  /// @param source a source distribution or a commit
  /// @throws AsamanException if the wheel cannot be read
  public static QuickCheckResult compare(
      WheelName name, WheelFileTree wheel, StaticallyAnalyzedProject source) {
    return new WheelToSdistComparer(name, wheel, source).run();
  }

  private QuickCheckResult run() {
    planned.prefetch(found.paths());
    found.origins().forEach(this::trace);
    for (String member : wheel.paths()) {
      if (wheel.isLink(member) || !origins.containsKey(member)) {
        origins.put(member, new WheelMemberSource(member, Kind.UNEXPLAINED, Optional.empty()));
        ledger.add(wheel.isLink(member) ? FindingType.LINK : FindingType.ADDED_FILE, member);
      }
    }
    findMissing();
    ArchiveMemberFindingFactory.sharedDestinations(wheel).forEach(ledger::addUnlessFound);
    found
        .origins()
        .forEach((path, member) -> {
          if (!ledger.has(member) && ArchiveMemberFindingFactory.becameExecutable(sides, path)) {
            ledger.add(ArchiveMemberFindingFactory.executableBit(member, true));
          }
        });
    wheel.emptyFolders().stream()
        .filter(folder -> !DeclaredMachineCodeRule.isLibrary(source.release(), folder))
        .forEach(folder ->
            ledger.add(ArchiveMemberFindingFactory.emptyFolder(folder, true, found::hasFolder)));
    Map<String, String> places = new HashMap<>();
    found.origins().forEach((path, member) -> places.put(member, path));
    String stem = info.replace(WheelFileTree.INFO, "");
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
    List<VerificationFinding> findings = FindingExcerptLoader.attach(ledger.all(), wheel);
    return new QuickCheckResult(
            findings,
            List.copyOf(origins.values()),
            source.plan().isOpen() || source.code().mayWrite())
        .withHook(
            findings.stream().allMatch(VerificationFinding::isNote)
                ? Optional.empty()
                : source.code().hook().map(FindingCollector::shown));
  }

  private void trace(String path, String member) {
    if (planned.has(path) && found.fingerprint(path).equals(planned.fingerprint(path))) {
      origins.put(
          member, new WheelMemberSource(member, Kind.COPIED, Optional.of(planned.origin(path))));
      return;
    }
    origins.put(
        member,
        HarmlessDifferenceRuleRegistry.explain(sides, path)
            .map(explanation ->
                new WheelMemberSource(
                    member,
                    kind(explanation.rule()),
                    explanation.source(),
                    Optional.of(explanation.name())))
            .orElseGet(
                () -> new WheelMemberSource(member, Kind.UNEXPLAINED, report(path, member))));
    ledger.noteIfInert(sides, path, member);
  }

  private static Kind kind(FindingType rule) {
    return rule == FindingType.BUILT_CODE
        ? Kind.MACHINE_CODE
        : rule == FindingType.LINE_ENDS
                || rule == FindingType.COPY
                || rule == FindingType.SOURCE_DOCUMENT
            ? Kind.COPIED
            : Kind.GENERATED;
  }

  /// Names what is wrong with a file, and returns the source that it resembles.
  private Optional<String> report(String path, String member) {
    if (ledger.metadata(sides, path, member)) {
      return Optional.empty();
    }
    if (planned.has(path)) {
      ledger.changed(FindingType.CHANGED_FILE, sides, path, member);
      return Optional.of(planned.origin(path));
    }
    if (path.matches("\\.dist-info/(METADATA|WHEEL|RECORD)")) {
      ledger.add(
          path.endsWith("/RECORD") ? FindingType.FOREIGN_RECORD : FindingType.MALFORMED_METADATA,
          member);
    } else if (DeclaredMachineCodeRule.isMachineCode(found, path) && copyOf(path).isEmpty()) {
      ledger.add(FindingType.UNEXPECTED_MACHINE_CODE, member);
    } else if (FileExecutionRisk.runsAtStart(member)) {
      ledger.add(
          VerificationFinding.of(FindingType.ADDED_FILE, member)
              .naming(FindingCollector.addedLine(found.head(path, 4096), new byte[0])));
    } else {
      Optional<String> input =
          Optional.of(path.replaceFirst("\\.mo$", ".po").replaceFirst("\\.gz$", ""))
              .filter(other -> !other.equals(path))
              .flatMap(sides::source);
      Optional<String> copy = input.or(() -> copyOf(path));
      FindingType rule =
          input.isPresent()
              ? FindingType.GENERATED_FILE
              : copy.isPresent() ? FindingType.MISPLACED_FILE : FindingType.ADDED_FILE;
      ledger.add(
          VerificationFinding.of(rule, member)
              .naming(
                  copy.map(FindingCollector::shown).map(FindingHeadlineDetail.SourceFile::new)));
      return input;
    }
    return Optional.empty();
  }

  private Optional<String> copyOf(String path) {
    FileContentFingerprint content = found.fingerprint(path);
    return Optional.ofNullable(sourcesByContent.get().get(content.lines()))
        .filter(_ -> content.size() > 0 && !path.startsWith(WheelFileTree.INFO));
  }

  /// A commit would have to fetch every file for this.
  private Map<String, String> sourcesByContent() {
    Map<String, String> paths = new HashMap<>();
    if (source.files() instanceof SdistFileTree sdist) {
      sdist.paths().forEach(path -> paths.putIfAbsent(sdist.fingerprint(path).lines(), path));
    }
    return paths;
  }

  /// A missing file can change behaviour, as when an import falls back to weaker code.
  private void findMissing() {
    Set<String> folders =
        found.paths().stream()
            .filter(path -> path.endsWith(".py"))
            .map(ArchiveMemberPaths::folder)
            .collect(Collectors.toSet());
    source
        .plan()
        .files()
        .forEach((path, entry) -> {
          boolean needed =
              entry.need() == PredictedWheelContents.Need.ALWAYS
                  || (entry.need() == PredictedWheelContents.Need.WITH_FOLDER
                      && folders.contains(ArchiveMemberPaths.folder(path)));
          if (needed
              && !found.has(path)
              && HarmlessDifferenceRuleRegistry.explain(sides, path).isEmpty()) {
            ledger.missing(
                FindingType.MISSING_MODULE,
                path.startsWith(WheelFileTree.DATA)
                    ? info.replace(WheelFileTree.INFO, "") + path
                    : path);
          }
        });
    REQUIRED.stream()
        .map(info::concat)
        .filter(member -> !wheel.has(member))
        .forEach(member -> ledger.missing(FindingType.MALFORMED_METADATA, member));
    if (!wheel.has(info + "entry_points.txt")) {
      ledger.metadata(sides, WheelFileTree.INFO + "entry_points.txt", info + "entry_points.txt");
    }
  }
}
