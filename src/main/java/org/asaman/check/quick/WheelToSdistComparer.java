package org.asaman.check.quick;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.PredictedWheelContents;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.rules.AllowDeclaredNativeBinaryRule;
import org.asaman.check.rules.ArchiveStructureFindingFactory;
import org.asaman.check.rules.FindingCollector;
import org.asaman.check.rules.HarmlessDifferenceRuleRegistry;
import org.asaman.check.rules.PublishedAndExpectedFileTrees;
import org.asaman.check.rules.SuspiciousFileExcerptLoader;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.WheelFileOrigin;
import org.asaman.gate.facts.WheelFileOrigin.Kind;
import org.asaman.host.concurrent.Lazy;

/// Checks that every file in a wheel is copied or generated from the project's source. Runs no
/// build and no package code.
public final class WheelToSdistComparer {
  private static final List<String> REQUIRED_DIST_INFO_FILES =
      List.of("METADATA", "WHEEL", "RECORD");

  private final WheelFileTree wheel;
  private final StaticallyAnalyzedProject source;
  private final InstalledLayout layout;
  private final FileTreeWithRenamedPaths publishedFiles;
  private final FileTreeWithRenamedPaths expectedFiles;
  private final PublishedAndExpectedFileTrees fileTrees;
  private final FindingCollector findingCollector = new FindingCollector();
  private final Map<String, WheelFileOrigin> sourcesByMember = new TreeMap<>();
  private final Supplier<Map<String, String>> sourcesByContent =
      new Lazy<>(this::indexSourcesByContent);

  private WheelToSdistComparer(
      WheelName name, WheelFileTree wheel, StaticallyAnalyzedProject source) {
    this.wheel = wheel;
    this.source = source;
    layout = InstalledLayout.of(wheel.paths(), name.release());
    publishedFiles = wheel.toInstalledLayout(name.release());
    expectedFiles = source.predictedContents().toInstalledTree(source.files());
    fileTrees =
        PublishedAndExpectedFileTrees.forWheelAndPrediction(
            name, publishedFiles, expectedFiles, source);
  }

  /// Compares a wheel's files with the project's source, without building.
  ///
  /// @param source the project as read from an sdist or a Git commit
  /// @throws AsamanException if the wheel cannot be read
  public static QuickVerificationResult compare(
      WheelName name, WheelFileTree wheel, StaticallyAnalyzedProject source) {
    return new WheelToSdistComparer(name, wheel, source).run();
  }

  private QuickVerificationResult run() {
    // A build may compress a file, so the uncompressed source file is needed for the comparison
    // too.
    expectedFiles.prefetch(
        publishedFiles.paths().stream()
            .flatMap(path -> Stream.of(path, path.replaceFirst("\\.gz$", "")))
            .distinct()
            .toList());
    publishedFiles.originalPaths().forEach(this::traceToSource);
    for (String member : wheel.paths()) {
      if (wheel.isSymlink(member) || !sourcesByMember.containsKey(member)) {
        sourcesByMember.put(
            member, new WheelFileOrigin(member, Kind.UNEXPLAINED, Optional.empty()));
        findingCollector.add(
            wheel.isSymlink(member) ? FindingType.LINK : FindingType.ADDED_FILE, member);
      }
    }
    reportMissingFiles();
    ArchiveStructureFindingFactory.findInstallPathCollisions(wheel)
        .forEach(findingCollector::addIfAbsentOrInformational);
    Map<String, String> installPathsByMember = new HashMap<>();
    for (String path : publishedFiles.paths()) {
      String member = publishedFiles.originalPath(path);
      installPathsByMember.put(member, path);
      if (!findingCollector.hasFinding(member)
          && ArchiveStructureFindingFactory.becameExecutable(fileTrees, path)) {
        findingCollector.add(
            ArchiveStructureFindingFactory.createExecutableBitFinding(member, true));
      }
    }
    for (String directory : wheel.emptyDirectories()) {
      if (!AllowDeclaredNativeBinaryRule.isInBundledLibraryDirectory(source.release(), directory)) {
        findingCollector.add(
            ArchiveStructureFindingFactory.createEmptyDirectoryFinding(
                directory, true, publishedFiles::hasDirectory));
      }
    }
    findingCollector.attachMissingFingerprints(finding -> {
      String member = finding.path();
      return fileTrees.attachFingerprint(
          fileTrees.attachMatchingSdistPath(
              finding, installPathsByMember.getOrDefault(member, member)),
          wheel,
          installPathsByMember.getOrDefault(
              member, wheel.hasFile(member) ? member : layout.withoutPrefix(member)));
    });
    List<VerificationFinding> findings =
        SuspiciousFileExcerptLoader.attachExcerptsFromArchive(
            findingCollector.sortedFindings(), wheel);
    Map<String, WheelFileOrigin> origins = new TreeMap<>();
    sourcesByMember.forEach(
        (member, origin) -> origins.put(installPathsByMember.getOrDefault(member, member), origin));
    return new QuickVerificationResult(
            findings,
            List.copyOf(sourcesByMember.values()),
            source.predictedContents().isIncomplete() || source.buildScripts().mayWriteFiles())
        .withAmbiguousModule(
            new AmbiguousModuleFinder(source, origins).find().map(FindingCollector::sanitizeDetail))
        .withBuildHook(
            findings.stream().allMatch(VerificationFinding::isMinor)
                ? Optional.empty()
                : source
                    .buildScripts()
                    .findFileWritingHook()
                    .map(FindingCollector::sanitizeDetail));
  }

  private void traceToSource(String path, String member) {
    if (publishedFiles.hasSameFile(expectedFiles, path)) {
      sourcesByMember.put(
          member,
          new WheelFileOrigin(member, Kind.COPIED, Optional.of(expectedFiles.originalPath(path))));
      return;
    }
    sourcesByMember.put(
        member,
        HarmlessDifferenceRuleRegistry.findMatchingRule(fileTrees, path)
            .map(explanation ->
                new WheelFileOrigin(
                    member,
                    toSourceKind(explanation.findingType()),
                    explanation.sourcePath(),
                    Optional.of(explanation.ruleName())))
            .orElseGet(() ->
                new WheelFileOrigin(member, Kind.UNEXPLAINED, reportMismatchedFile(path, member))));
    findingCollector.downgradeIfNeverLoaded(fileTrees, path, member);
  }

  private static Kind toSourceKind(FindingType findingType) {
    return switch (findingType) {
      case BUILT_CODE -> Kind.MACHINE_CODE;
      case LINE_ENDS, COPY, SOURCE_DOCUMENT -> Kind.COPIED;
      default -> Kind.GENERATED;
    };
  }

  /// Adds a finding for a file in the wheel that does not match the project's source.
  ///
  /// @return the path of the source file to show as the file's origin, if any
  private Optional<String> reportMismatchedFile(String installedPath, String zipEntryName) {
    if (findingCollector.addMetadataMismatch(fileTrees, installedPath, zipEntryName)) {
      return Optional.empty();
    }
    if (expectedFiles.hasFile(installedPath)) {
      findingCollector.addChangedFile(
          FindingType.CHANGED_FILE, fileTrees, installedPath, zipEntryName);
      return Optional.of(expectedFiles.originalPath(installedPath));
    }
    if (installedPath.matches("\\.dist-info/(METADATA|WHEEL|RECORD)")) {
      findingCollector.add(
          installedPath.endsWith("/RECORD")
              ? FindingType.FOREIGN_RECORD
              : FindingType.MALFORMED_METADATA,
          zipEntryName);
    } else if (publishedFiles.isMachineCode(installedPath)
        && findSourceWithSameContent(installedPath).isEmpty()) {
      findingCollector.add(FindingType.UNEXPECTED_MACHINE_CODE, zipEntryName);
    } else if (FileKind.runsAtPythonStartup(zipEntryName)) {
      findingCollector.add(
          VerificationFinding.of(FindingType.ADDED_FILE, zipEntryName)
              .withMessageDetail(
                  FindingCollector.describeFirstAddedLine(
                      publishedFiles.readFirstBytes(installedPath, 4096), new byte[0])));
    } else {
      Optional<String> generatorInput =
          Optional.of(installedPath.replaceFirst("\\.mo$", ".po").replaceFirst("\\.gz$", ""))
              .filter(inputPath -> !inputPath.equals(installedPath))
              .flatMap(fileTrees::findSourcePath);
      Optional<String> relatedSource =
          generatorInput.or(() -> findSourceWithSameContent(installedPath));
      FindingType findingType =
          generatorInput.isPresent()
              ? FindingType.GENERATED_FILE
              : relatedSource.isPresent() ? FindingType.MISPLACED_FILE : FindingType.ADDED_FILE;
      findingCollector.add(
          VerificationFinding.of(findingType, zipEntryName)
              .withMessageDetail(relatedSource.map(FindingCollector::relatedFile)));
      return generatorInput;
    }
    return Optional.empty();
  }

  private Optional<String> findSourceWithSameContent(String path) {
    FileContentFingerprint fingerprint = publishedFiles.fingerprint(path);
    return Optional.ofNullable(sourcesByContent.get().get(fingerprint.normalizedSha256()))
        .filter(_ -> fingerprint.size() > 0 && !path.startsWith(InstalledLayout.DIST_INFO));
  }

  /// Maps the content hash of each sdist file to the file's path. Returns an empty map if the
  /// source is a Git commit, to avoid fetching every file.
  private Map<String, String> indexSourcesByContent() {
    Map<String, String> paths = new HashMap<>();
    if (source.files() instanceof SdistFileTree sdist) {
      for (String path : sdist.paths()) {
        paths.putIfAbsent(sdist.fingerprint(path).normalizedSha256(), path);
      }
    }
    return paths;
  }

  /// Reports the files that the build configuration includes but the wheel lacks.
  private void reportMissingFiles() {
    // Removing a file can be an attack. For example, a failed import may make the package fall back
    // to less secure code.
    Set<String> moduleDirectories =
        publishedFiles.paths().stream()
            .filter(path -> path.endsWith(".py"))
            .map(ArchiveMemberPaths::parentDirectory)
            .collect(Collectors.toSet());
    source
        .predictedContents()
        .files()
        .forEach((path, entry) -> {
          boolean isRequired =
              entry.presence() == PredictedWheelContents.ExpectedPresence.ALWAYS
                  || (entry.presence() == PredictedWheelContents.ExpectedPresence.WITH_FOLDER
                      && moduleDirectories.contains(ArchiveMemberPaths.parentDirectory(path)));
          if (isRequired
              && !publishedFiles.hasFile(path)
              && HarmlessDifferenceRuleRegistry.findMatchingRule(fileTrees, path).isEmpty()) {
            findingCollector.addMissingFile(
                FindingType.MISSING_MODULE,
                path.startsWith(InstalledLayout.DATA) ? layout.prefix() + path : path);
          }
        });
    String distInfoDirectory = layout.distInfoDirectory();
    REQUIRED_DIST_INFO_FILES.stream()
        .map(distInfoDirectory::concat)
        .filter(member -> !wheel.hasFile(member))
        .forEach(member -> findingCollector.addMissingFile(FindingType.MALFORMED_METADATA, member));
    if (!wheel.hasFile(distInfoDirectory + "entry_points.txt")) {
      findingCollector.addMetadataMismatch(
          fileTrees,
          InstalledLayout.DIST_INFO + "entry_points.txt",
          distInfoDirectory + "entry_points.txt");
    }
  }
}
