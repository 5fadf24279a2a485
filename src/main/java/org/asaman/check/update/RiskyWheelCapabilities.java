package org.asaman.check.update;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.compare.diff.ElfSymbolAndStringComparer;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;

/// The risky things that a wheel can do, such as running code at Python startup or opening sockets
/// from native code. They are found without running the wheel, so a careful attacker can hide them.
///
/// @param pathByCapability maps each capability to the file in which it was found
record RiskyWheelCapabilities(Map<Ability, String> pathByCapability) {
  private static final int MAX_BINARY_BYTES = 256 << 20;
  private static final Pattern BUNDLED_LIBRARY_PATH =
      Pattern.compile("(?s)(.*/)?[^/]*\\.(dy)?libs/[^/]+");

  /// A risky ability of a wheel, such as running code at startup.
  record Ability(CodedReason reason, String description) {
    /// Reports the ability as new in the release as a whole.
    VerificationFinding toFinding(Release release) {
      return toFinding(release, "");
    }

    VerificationFinding toFinding(Release release, String pathInWheel) {
      String stablePath =
          pathInWheel.isEmpty()
              ? "the release"
              : pathInWheel.replaceFirst("^[^/]+(\\.dist-info/)", "$1");
      return VerificationFinding.of(FindingType.NEW_IN_UPDATE, pathInWheel)
          .withMessageDetail(
              new VerificationFindingDetail.NewCapability(
                  FindingCollector.sanitizeDetail(description)))
          .withFingerprint(FindingFingerprint.ofReason(stablePath, release + "\n", reason, ""));
    }
  }

  static RiskyWheelCapabilities of(WheelName name, WheelFileTree wheel) {
    RiskyWheelCapabilities capabilities = ofDeclarations(name, wheel);
    wheel.paths().stream()
        .filter(wheel::isMachineCode)
        .forEach(path -> capabilities.addAbilitiesOfBinary(wheel, path));
    return capabilities;
  }

  /// Like [#of], but does not look inside machine code, which can take seconds.
  static RiskyWheelCapabilities ofDeclarations(WheelName name, WheelFileTree wheel) {
    RiskyWheelCapabilities found = new RiskyWheelCapabilities(new LinkedHashMap<>());
    String distInfoDirectory = wheel.findDistInfoDirectory(name.release());
    findStartupFiles(wheel).forEach((path, ability) -> found.pathByCapability.put(ability, path));
    found.addDependencies(wheel, distInfoDirectory + "METADATA");
    found.addEntryPoints(wheel, distInfoDirectory + "entry_points.txt");
    wheel.paths().stream()
        .filter(wheel::isMachineCode)
        .findFirst()
        .ifPresent(path ->
            found.add(path, ReasonCode.MACHINE_CODE.with(), "is the package's first machine code"));
    return found;
  }

  private void add(String path, CodedReason reason, String description) {
    pathByCapability.putIfAbsent(new Ability(reason, description), path);
  }

  private byte[] readMetadata(FileTree wheel, String path) {
    Optional<byte[]> content = wheel.readMetadataFile(path);
    if (content.isEmpty()) {
      // An oversized file could hide any dependency or entry point, so report it as a capability.
      add(
          path,
          ReasonCode.OVERSIZED_METADATA.with(
              ArchiveMemberPaths.fileName(path), wheel.fingerprint(path).sha256()),
          "is new or changed, and too large to read");
    }
    return content.orElse(new byte[0]);
  }

  private void addDependencies(FileTree wheel, String path) {
    WheelDeclarations.parseRequirements(readMetadata(wheel, path))
        .filter(DeclaredRequirement::mayApplyWithoutExtras)
        .map(DeclaredRequirement::requiredPackage)
        .forEach(dependency -> {
          String description = "has a new dependency: " + dependency.name();
          if (dependency.url().isEmpty()) {
            add(path, ReasonCode.DEPENDENCY.with(dependency.name()), description);
          } else {
            add(
                path,
                ReasonCode.URL_DEPENDENCY.with(dependency.name(), dependency.url()),
                description + " from " + dependency.url());
          }
        });
  }

  private void addEntryPoints(FileTree wheel, String path) {
    WheelDeclarations.parseEntryPoints(readMetadata(wheel, path))
        .map(line -> EntryPoints.maskPythonMinorVersion(line).replace("\n", "X"))
        .forEach(
            line -> add(path, ReasonCode.ENTRY_POINT.with(line), "has a new entry point: " + line));
  }

  private void addAbilitiesOfBinary(FileTree wheel, String path) {
    if (BUNDLED_LIBRARY_PATH.matcher(path).matches()) {
      pathByCapability.put(
          new Ability(
              ReasonCode.BUNDLED_LIBRARY.with(wheel.fingerprint(path).sha256()),
              "is a bundled library that is new or changed"),
          path);
    } else if (MachineCode.isElf(wheel.readFirstBytes(path, 4))) {
      ElfSymbolAndStringComparer.RiskIndicators riskIndicators =
          ElfSymbolAndStringComparer.scanRiskIndicators(
              wheel.readBytes(path, MAX_BINARY_BYTES).orElse(new byte[0]));
      for (String symbol : riskIndicators.riskyImports()) {
        add(path, ReasonCode.IMPORTED_SYMBOL.with(symbol), "newly imports " + symbol);
      }
      for (String host : riskIndicators.hosts()) {
        add(path, ReasonCode.HOST_NAME.with(host), "names a new host: " + host);
      }
      for (String library : riskIndicators.libraries()) {
        add(path, ReasonCode.LINKED_LIBRARY.with(library), "needs a new library: " + library);
      }
      String module = ArchiveMemberPaths.toModulePath(path).orElse(path);
      // Start at 2, because compilers add one ELF constructor on their own.
      for (int count = 2; count <= Math.min(riskIndicators.constructorCount(), 1000); count++) {
        pathByCapability.put(
            new Ability(
                ReasonCode.CONSTRUCTOR.with(module, count),
                "has a new constructor, which runs when it is loaded"),
            path);
      }
      if (!riskIndicators.readable()) {
        add(
            path,
            ReasonCode.UNREADABLE_MACHINE_CODE.with(),
            "is machine code that could not be read");
      }
    }
  }

  /// Returns the files that run when Python starts, by path.
  static SortedMap<String, Ability> findStartupFiles(FileTree wheel) {
    SortedMap<String, Ability> files = new TreeMap<>();
    for (String path : wheel.paths()) {
      if (FileKind.runsAtPythonStartup(path)) {
        files.put(
            path,
            new Ability(
                ReasonCode.STARTUP_FILE.with(wheel.fingerprint(path).normalizedSha256()),
                "is new or changed, and runs whenever Python starts"));
      }
    }
    return files;
  }

  /// Returns each [Ability] that this wheel has gained since `previousWheels`, paired with the path
  /// of the file in which it was found.
  Map<Ability, String> findAddedSince(List<RiskyWheelCapabilities> previousWheels) {
    Map<Ability, String> added = new LinkedHashMap<>(pathByCapability);
    previousWheels.forEach(old -> added.keySet().removeAll(old.pathByCapability.keySet()));
    return added;
  }
}
