package org.asaman.proof.check.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.buildsystem.metadata.DeclaredRequirement;
import org.asaman.proof.compare.diff.ElfSymbolAndStringComparer;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.WheelFileTree;

/// The risky things that a wheel can do, such as running code at Python startup or opening sockets
/// from native code. They are found without running the wheel, so a careful attacker can hide them.
///
/// @param pathByCapability maps each capability to the file in which it was found
record RiskyWheelCapabilities(Map<Ability, String> pathByCapability) {
  private static final int MAX_BINARY_BYTES = 256 << 20;
  private static final Pattern BUNDLED_LIBRARY_PATH =
      Pattern.compile("(?s)(.*/)?[^/]*\\.(dy)?libs/[^/]+");

  /// A risky ability of a wheel, such as running code at startup.
  record Ability(CodedReason reason, String description) {}

  static RiskyWheelCapabilities of(WheelName name, WheelFileTree wheel) {
    RiskyWheelCapabilities capabilities = ofDeclarations(name, wheel);
    addAbilitiesOfBinaries(wheel, capabilities.pathByCapability);
    return capabilities;
  }

  /// Like [#of], but does not look inside machine code, which can take seconds.
  static RiskyWheelCapabilities ofDeclarations(WheelName name, WheelFileTree wheel) {
    Map<Ability, String> pathByCapability = new LinkedHashMap<>();
    String distInfoDirectory = wheel.findDistInfoDirectory(name.release());
    findStartupFiles(wheel).forEach((path, capability) -> pathByCapability.put(capability, path));
    // An oversized file could hide any dependency or entry point, so it counts as a capability.
    Function<String, byte[]> metadataReader =
        path ->
            wheel
                .readMetadataFile(path)
                .orElseGet(() -> {
                  pathByCapability.put(
                      new Ability(
                          ReasonCode.OVERSIZED_METADATA.with(
                              ArchiveMemberPaths.fileName(path), wheel.fingerprint(path).sha256()),
                          "is new or changed, and too large to read"),
                      path);
                  return new byte[0];
                });
    WheelDeclarations.parseRequirements(metadataReader.apply(distInfoDirectory + "METADATA"))
        .filter(DeclaredRequirement::mayApplyWithoutExtras)
        .map(DeclaredRequirement::requiredPackage)
        .forEach(dependency ->
            pathByCapability.putIfAbsent(
                dependency.url().isEmpty()
                    ? new Ability(
                        ReasonCode.DEPENDENCY.with(dependency.name()),
                        "has a new dependency: " + dependency.name())
                    : new Ability(
                        ReasonCode.URL_DEPENDENCY.with(dependency.name(), dependency.url()),
                        "has a new dependency: " + dependency.name() + " from " + dependency.url()),
                distInfoDirectory + "METADATA"));
    byte[] entryPoints = metadataReader.apply(distInfoDirectory + "entry_points.txt");
    EntryPoints.parseLeniently(new String(entryPoints, UTF_8).replace("\r\n", "\n"))
        .map(line -> EntryPoints.maskPythonMinorVersion(line).replace("\n", "X"))
        .forEach(line ->
            pathByCapability.putIfAbsent(
                new Ability(ReasonCode.ENTRY_POINT.with(line), "has a new entry point: " + line),
                distInfoDirectory + "entry_points.txt"));
    wheel.paths().stream()
        .filter(wheel::isMachineCode)
        .findFirst()
        .ifPresent(path ->
            pathByCapability.put(
                new Ability(ReasonCode.MACHINE_CODE.with(), "is the package's first machine code"),
                path));
    return new RiskyWheelCapabilities(pathByCapability);
  }

  private static void addAbilitiesOfBinaries(
      WheelFileTree wheel, Map<Ability, String> pathByCapability) {
    for (String path : wheel.paths()) {
      if (wheel.isMachineCode(path)) {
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
          riskIndicators
              .riskyImports()
              .forEach(symbol ->
                  pathByCapability.putIfAbsent(
                      new Ability(
                          ReasonCode.IMPORTED_SYMBOL.with(symbol), "newly imports " + symbol),
                      path));
          riskIndicators
              .hosts()
              .forEach(host ->
                  pathByCapability.putIfAbsent(
                      new Ability(ReasonCode.HOST_NAME.with(host), "names a new host: " + host),
                      path));
          riskIndicators
              .libraries()
              .forEach(library ->
                  pathByCapability.putIfAbsent(
                      new Ability(
                          ReasonCode.LINKED_LIBRARY.with(library),
                          "needs a new library: " + library),
                      path));
          String module = ArchiveMemberPaths.toModulePath(path).orElse(path);
          // Start at 2, because compilers add one ELF constructor on their own.
          IntStream.rangeClosed(2, Math.min(riskIndicators.constructorCount(), 1000))
              .forEach(count ->
                  pathByCapability.put(
                      new Ability(
                          ReasonCode.CONSTRUCTOR.with(module, count),
                          "has a new constructor, which runs when it is loaded"),
                      path));
          if (!riskIndicators.readable()) {
            pathByCapability.putIfAbsent(
                new Ability(
                    ReasonCode.UNREADABLE_MACHINE_CODE.with(),
                    "is machine code that could not be read"),
                path);
          }
        }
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
  List<Map.Entry<String, Ability>> findAddedSince(List<RiskyWheelCapabilities> previousWheels) {
    Predicate<Ability> isNew =
        capability ->
            previousWheels.stream()
                .noneMatch(previousWheel -> previousWheel.pathByCapability.containsKey(capability));
    return pathByCapability.entrySet().stream()
        .filter(entry -> isNew.test(entry.getKey()))
        .map(entry -> Map.entry(entry.getValue(), entry.getKey()))
        .toList();
  }
}
