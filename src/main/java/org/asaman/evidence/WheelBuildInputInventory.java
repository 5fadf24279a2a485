package org.asaman.evidence;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.build.steps.repair.AuditwheelDownloader;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.AttestationRejectedException;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.sbom.KnownNativeLibrary;
import org.asaman.formats.sbom.SbomComponent;
import org.asaman.formats.sbom.WheelSbom;
import org.asaman.formats.wheel.WheelName;
import tools.jackson.databind.JsonNode;

/// The build dependencies, Rust crates and native libraries that went into a wheel.
///
/// @param isPublished false if the wheel is known to be a local build
/// @param packageUrls the known build inputs, such as `pkg:pypi/setuptools@80.9.0`
/// @param isComplete true if `packageUrls` lists every input
/// @param possiblyBundledLibraries the libraries that the build might have copied into the wheel
/// @param declaredComponents the libraries and crates that the wheel itself names, such as in its
///   SBOM; may be incomplete
public record WheelBuildInputInventory(
    String wheelFileName,
    String sha256,
    boolean isPublished,
    List<String> packageUrls,
    boolean isComplete,
    List<SbomComponent> possiblyBundledLibraries,
    List<SbomComponent> declaredComponents) {
  private static final Pattern PURL_PATTERN =
      Pattern.compile("pkg:([a-z]+)/(?:[^@/]*/)?([^@]+)@([^?]+).*");

  /// Lists the build dependencies, Rust crates and native libraries that went into a wheel.
  ///
  /// @param usesAuditwheel true if the project runs auditwheel on its native wheels
  public static WheelBuildInputInventory of(
      String fileName, SbomWheelEntry wheelWithInputs, boolean usesAuditwheel) {
    SbomPythonPackage wheel = wheelWithInputs.wheel();
    if (wheelWithInputs.isPublished()) {
      return forUnknownBuild(fileName, wheel.sha256(), wheel.file());
    }
    boolean isPure = WheelName.tryParse(fileName).filter(WheelName::isForAnyPlatform).isPresent();
    List<SbomComponent> embeddedComponents =
        new WheelNativeDependencyScanner(wheelWithInputs).components();
    List<String> packageUrls = new ArrayList<>();
    for (SbomPythonPackage tool : wheelWithInputs.buildDependencies()) {
      packageUrls.add(SbomComponent.purl("pypi", tool.name(), tool.version()));
    }
    // If the project runs auditwheel on its wheels, auditwheel is a build dependency too.
    if (usesAuditwheel && !isPure) {
      AuditwheelDownloader.PINS.forEach(pin ->
          packageUrls.add(
              SbomComponent.purl("pypi", pin.name().value(), pin.version().toString())));
    }
    embeddedComponents.forEach(component -> packageUrls.add(component.purl()));
    // Without the wheel file, there is no way to tell which libraries a native build bundled or
    // linked statically.
    boolean mayHaveUnknownLibraries = !isPure && wheel.file().isEmpty();
    List<SbomComponent> possiblyBundledLibraries =
        wheelWithInputs.toolchain().stream()
            .filter(_ -> mayHaveUnknownLibraries)
            .map(condaPackage ->
                SbomComponent.of(condaPackage.name(), condaPackage.version().orElse(""), ""))
            .toList();

    return new WheelBuildInputInventory(
        fileName,
        wheel.sha256(),
        false,
        packageUrls,
        !mayHaveUnknownLibraries,
        possiblyBundledLibraries,
        embeddedComponents.stream()
            .filter(component -> !PURL_PATTERN.matcher(component.purl()).matches())
            .toList());
  }

  private static WheelBuildInputInventory forUnknownBuild(
      String fileName, String sha256, Optional<Path> wheel) {
    return new WheelBuildInputInventory(
        fileName,
        sha256,
        true,
        List.of(),
        false,
        List.of(),
        wheel.map(WheelSbom::read).map(WheelSbom::components).orElse(List.of()));
  }

  /// Reads a wheel's build inputs from `file`, which may be the record that `asaman build` wrote,
  /// an attestation or the wheel itself. Returns empty for any other kind of file.
  public static Optional<WheelBuildInputInventory> read(Path file) {
    String fileName = String.valueOf(file.getFileName());
    try {
      InTotoStatement statement;
      if (file.toString().endsWith(BuildRecord.SUFFIX)) {
        statement =
            SlsaProvenance.createBuildStatement(
                BuildRecord.read(file), AttestationAuthor.atCurrentTime(Optional.empty(), ""));
      } else if (file.toString().endsWith(InTotoStatement.SUFFIX)) {
        statement = InTotoStatement.readUnverified(Files.readAllBytes(file));
      } else if (file.toString().endsWith(".whl")) {
        return Optional.of(
            forUnknownBuild(
                fileName,
                Digest.ofFile(file).hash(),
                Optional.of(file).filter(wheel -> !AvailableWheelInventory.hasRecord(wheel))));
      } else {
        return Optional.empty();
      }
      // A publisher's real inputs are unknown. For a published wheel, the attestation lists the
      // inputs of a rebuild.
      JsonNode publishedWheel = statement.predicate().at("/runDetails/byproducts/0");
      JsonNode dependencies = statement.predicate().at("/buildDefinition/resolvedDependencies");
      List<String> packageUrls =
          dependencies
              .valueStream()
              .skip(1) // The first entry is the sdist.
              .map(dependency -> InTotoStatement.stringAt(dependency, "/uri"))
              .filter(uri -> PURL_PATTERN.matcher(uri).matches())
              .toList();
      boolean isPublished = publishedWheel.isObject();
      return Optional.of(
          new WheelBuildInputInventory(
              isPublished
                  ? InTotoStatement.stringAt(publishedWheel, "/name")
                  : statement.fileName(),
              isPublished
                  ? InTotoStatement.stringAt(publishedWheel, "/digest/sha256")
                  : statement.sha256(),
              isPublished,
              packageUrls,
              isPublished || dependencies.isArray(),
              List.of(),
              List.of()));
    } catch (AttestationRejectedException _) {
      return AttestationDirectory.isAttestationFileName(fileName)
          ? Optional.of(forUnknownBuild(fileName, "", Optional.empty()))
          : Optional.empty();
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Returns the build inputs of the wheel that match `requirement`, formatted like `setuptools
  /// 80.9.0`.
  public List<String> findMatchingPackages(Requirement requirement) {
    return packageUrls.stream()
        .flatMap(purl -> describeIfMatching(purl, requirement).stream())
        .distinct()
        .toList();
  }

  private static Optional<String> describeIfMatching(String purl, Requirement requirement) {
    Matcher matcher = PURL_PATTERN.matcher(purl);
    if (!matcher.matches() || !matchesName(purl, matcher.group(2), requirement)) {
      return Optional.empty();
    }
    String version = URLDecoder.decode(matcher.group(3), StandardCharsets.UTF_8);

    String labelPrefix =
        switch (matcher.group(1)) {
          case "pypi" -> "";
          case "cargo" -> "crate ";
          default -> "the bundled library ";
        };
    return mayMatchVersion(version, requirement)
        ? Optional.of(labelPrefix + matcher.group(2) + " " + version)
        : Optional.empty();
  }

  /// Searches the components that the wheel itself lists, such as in its SBOM. Returns the name and
  /// version of each one that matches `requirement`.
  public List<String> findMatchingDeclaredComponents(Requirement requirement) {
    return describeMatches(declaredComponents, requirement);
  }

  /// Searches the libraries that the build might have bundled into the wheel. Returns the name and
  /// version of each one that matches `requirement`.
  public List<String> findMatchingPossibleLibraries(Requirement requirement) {
    return describeMatches(possiblyBundledLibraries, requirement);
  }

  private static List<String> describeMatches(
      List<SbomComponent> components, Requirement requirement) {
    return components.stream()
        .filter(component ->
            matchesName(component.purl(), component.name(), requirement)
                && mayMatchVersion(component.version(), requirement))
        .map(component ->
            (component.hasPurlType("cargo") ? "crate " : "")
                + component.name()
                + " "
                + component.version())
        .toList();
  }

  /// Returns true if `requirement` names the component. Native libraries also match by alias,
  /// because each Linux distribution names them differently.
  private static boolean matchesName(String purl, String name, Requirement requirement) {
    return purl.matches("pkg:(pypi|cargo)/.*")
        ? ProjectName.normalize(name).equals(requirement.name().value())
        : KnownNativeLibrary.matchesPackage(requirement.name(), name);
  }

  /// Returns true if `version` satisfies `requirement`, or cannot be parsed and so cannot be ruled
  /// out.
  private static boolean mayMatchVersion(String version, Requirement requirement) {
    return Version.tryParse(version).map(requirement.specifier()::contains).orElse(true);
  }
}
