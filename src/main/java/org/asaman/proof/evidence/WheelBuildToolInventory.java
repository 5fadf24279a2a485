package org.asaman.proof.evidence;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.build.output.AvailableWheelInventory;
import org.asaman.engine.build.repair.AuditwheelDownloader;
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

/// What a wheel was built with, as asaman's lock, its build record or a statement on it says.
///
/// @param isPublished whether somebody else may have built the wheel, so that `packages` are those
///   of a rebuild
/// @param packages as package URLs
/// @param isComplete whether `packages` names everything that went into the wheel
/// @param candidates the libraries that its build could bundle, if the wheel is not there to tell
/// @param declared what the wheel itself names, which may be incomplete
public record WheelBuildToolInventory(
    String wheel,
    String sha256,
    boolean isPublished,
    List<String> packages,
    boolean isComplete,
    List<SbomComponent> candidates,
    List<SbomComponent> declared) {
  private static final Pattern PURL = Pattern.compile("pkg:([a-z]+)/(?:[^@/]*/)?([^@]+)@([^?]+).*");

  /// Describes a wheel of a synced project by its pins and, if its file is there, by its content.
  ///
  /// @param repairs whether the project bundles libraries into its wheels
  public static WheelBuildToolInventory of(
      String fileName, SbomWheelWithBuildInputs shipped, boolean repairs) {
    SbomPythonPackage wheel = shipped.wheel();
    if (shipped.isPublished()) {
      return unknown(fileName, wheel.sha256(), wheel.file());
    }
    boolean isPure = WheelName.tryParse(fileName).filter(WheelName::isForAnyPlatform).isPresent();
    List<SbomComponent> embedded = new EmbeddedLibraryAndCrateFinder(shipped).all();
    List<String> packages =
        Stream.of(
                shipped.tools().stream()
                    .map(tool -> SbomComponent.purl("pypi", tool.name(), tool.version())),
                AuditwheelDownloader.PINS.stream()
                    .filter(_ -> repairs && !isPure)
                    .map(tool ->
                        SbomComponent.purl("pypi", tool.name().value(), tool.version().toString())),
                embedded.stream().map(SbomComponent::purl))
            .flatMap(purls -> purls)
            .toList();
    // Only the file shows what a build has bundled, or linked statically from its own source.
    boolean hidesLibraries = !isPure && wheel.file().isEmpty();
    List<SbomComponent> candidates =
        shipped.toolchain().stream()
            .filter(_ -> hidesLibraries)
            .map(pin -> SbomComponent.of(pin.name(), pin.version().orElse(""), ""))
            .toList();

    return new WheelBuildToolInventory(
        fileName,
        wheel.sha256(),
        false,
        packages,
        !hidesLibraries,
        candidates,
        embedded.stream().filter(component -> !PURL.matcher(component.purl()).matches()).toList());
  }

  private static WheelBuildToolInventory unknown(
      String fileName, String sha256, Optional<Path> wheel) {
    return new WheelBuildToolInventory(
        fileName,
        sha256,
        true,
        List.of(),
        false,
        List.of(),
        wheel.map(WheelSbom::read).map(WheelSbom::components).orElse(List.of()));
  }

  /// Reads a build record, a signed result or a wheel. Returns empty for any other file.
  public static Optional<WheelBuildToolInventory> read(Path file) {
    String fileName = String.valueOf(file.getFileName());
    try {
      InTotoStatement statement;
      if (file.toString().endsWith(BuildRecord.SUFFIX)) {
        statement =
            SlsaProvenance.of(BuildRecord.read(file), AttestationAuthor.now(Optional.empty(), ""));
      } else if (file.toString().endsWith(InTotoStatement.SUFFIX)) {
        statement = InTotoStatement.readUnverified(Files.readAllBytes(file));
      } else if (file.toString().endsWith(".whl")) {
        return Optional.of(
            unknown(
                fileName,
                Digest.ofFile(file).hash(),
                Optional.of(file).filter(wheel -> !AvailableWheelInventory.hasRecord(wheel))));
      } else {
        return Optional.empty();
      }
      JsonNode published = statement.predicate().at("/runDetails/byproducts/0");
      JsonNode files = statement.predicate().at("/buildDefinition/resolvedDependencies");
      List<String> packages =
          files
              .valueStream()
              .skip(1) // the source distribution
              .map(tool -> InTotoStatement.stringAt(tool, "/uri"))
              .filter(uri -> PURL.matcher(uri).matches())
              .toList();
      return Optional.of(
          published.isObject()
              ? new WheelBuildToolInventory(
                  InTotoStatement.stringAt(published, "/name"),
                  InTotoStatement.stringAt(published, "/digest/sha256"),
                  true,
                  packages,
                  true,
                  List.of(),
                  List.of())
              : new WheelBuildToolInventory(
                  statement.fileName(),
                  statement.sha256(),
                  false,
                  packages,
                  files.isArray(),
                  List.of(),
                  List.of()));
    } catch (AttestationRejectedException _) {
      return AttestationFolder.isStatement(fileName)
          ? Optional.of(unknown(fileName, "", Optional.empty()))
          : Optional.empty();
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// The packages among them that are meant, such as `setuptools 80.9.0`.
  public List<String> matching(Requirement wanted) {
    return packages.stream().flatMap(purl -> matching(purl, wanted).stream()).distinct().toList();
  }

  private static Optional<String> matching(String purl, Requirement wanted) {
    Matcher parts = PURL.matcher(purl);
    if (!parts.matches() || !hasName(purl, parts.group(2), wanted)) {
      return Optional.empty();
    }
    String version = URLDecoder.decode(parts.group(3), StandardCharsets.UTF_8);

    String kind =
        switch (parts.group(1)) {
          case "pypi" -> "";
          case "cargo" -> "crate ";
          default -> "the bundled library ";
        };
    return isMeant(version, wanted)
        ? Optional.of(kind + parts.group(2) + " " + version)
        : Optional.empty();
  }

  /// The same for its own bill of materials.
  public List<String> declaring(Requirement wanted) {
    return describe(declared, wanted);
  }

  /// Returns the matching libraries among those that the wheel may bundle.
  public List<String> matchingCandidates(Requirement wanted) {
    return describe(candidates, wanted);
  }

  private static List<String> describe(List<SbomComponent> components, Requirement wanted) {
    return components.stream()
        .filter(
            part -> hasName(part.purl(), part.name(), wanted) && isMeant(part.version(), wanted))
        .map(part ->
            (part.hasPurlType("cargo") ? "crate " : "") + part.name() + " " + part.version())
        .toList();
  }

  /// A package or a crate has one name. A library has others in each distribution.
  private static boolean hasName(String purl, String name, Requirement wanted) {
    return purl.matches("pkg:(pypi|cargo)/.*")
        ? ProjectName.normalize(name).equals(wanted.name().value())
        : KnownNativeLibrary.matchesPackage(wanted.name(), name);
  }

  /// A version that cannot be compared may be meant.
  private static boolean isMeant(String version, Requirement wanted) {
    return Version.tryParse(version).map(wanted.specifier()::contains).orElse(true);
  }
}
