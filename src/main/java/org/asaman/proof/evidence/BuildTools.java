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
import org.asaman.engine.output.WheelFolder;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.RefusedException;
import org.asaman.formats.evidence.Statement;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.sbom.Component;
import org.asaman.formats.sbom.UpstreamProject;
import org.asaman.formats.sbom.WheelSbom;
import tools.jackson.databind.JsonNode;

/// What a wheel was built with, as its build record or a statement on it says.
///
/// @param isPublished whether the wheel was built by somebody else, and only rebuilt with these
/// @param packages as package URLs; empty if nothing is known of the build
/// @param declared what its own bill of materials names, which may be incomplete
public record BuildTools(
    String wheel,
    String sha256,
    boolean isPublished,
    Optional<List<String>> packages,
    List<Component> declared) {
  private static final Pattern PURL = Pattern.compile("pkg:([a-z]+)/(?:[^@/]*/)?([^@]+)@([^?]+).*");

  /// All that the files below a folder say.
  public static List<BuildTools> in(Path folder) {
    try (Stream<Path> files = Files.walk(folder.toRealPath())) {
      return files.filter(Files::isRegularFile).flatMap(file -> of(file).stream()).toList();
    } catch (IOException e) {
      throw AsamanException.unreadable(folder, e);
    }
  }

  private static BuildTools unknown(Path file, String sha256) {
    return new BuildTools(
        String.valueOf(file.getFileName()),
        sha256,
        false,
        Optional.empty(),
        sha256.isEmpty() || WheelFolder.hasRecord(file)
            ? List.of()
            : WheelSbom.read(file).components());
  }

  /// Empty for a file that says nothing of a build.
  private static Optional<BuildTools> of(Path file) {
    try {
      Statement statement;
      if (file.toString().endsWith(BuildRecord.SUFFIX)) {
        statement = Provenance.of(BuildRecord.read(file), Author.now(Optional.empty(), ""));
      } else if (file.toString().endsWith(Statement.SUFFIX)) {
        statement = Statement.unverified(Files.readAllBytes(file));
      } else if (file.toString().endsWith(".whl")) {
        return Optional.of(unknown(file, Digest.ofFile(file).hash()));
      } else {
        return Optional.empty();
      }
      JsonNode published = statement.predicate().at("/runDetails/byproducts/0");
      JsonNode files = statement.predicate().at("/buildDefinition/resolvedDependencies");
      List<String> packages =
          files
              .valueStream()
              .skip(1) // the source distribution
              .map(tool -> Statement.text(tool, "/uri"))
              .filter(uri -> PURL.matcher(uri).matches())
              .toList();
      return Optional.of(
          published.isObject()
              ? new BuildTools(
                  Statement.text(published, "/name"),
                  Statement.text(published, "/digest/sha256"),
                  true,
                  Optional.of(packages),
                  List.of())
              : new BuildTools(
                  statement.file(),
                  statement.sha256(),
                  false,
                  Optional.of(packages).filter(_ -> files.isArray()),
                  List.of()));
    } catch (RefusedException _) {
      boolean ours = EvidenceFolder.isStatement(String.valueOf(file.getFileName()));
      return ours ? Optional.of(unknown(file, "")) : Optional.empty();
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// The packages among them that are meant, such as `setuptools 80.9.0`.
  public List<String> matching(Requirement wanted) {
    return packages.stream()
        .flatMap(List::stream)
        .flatMap(purl -> matching(purl, wanted).stream())
        .distinct()
        .toList();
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
    return declared.stream()
        .filter(
            part -> hasName(part.purl(), part.name(), wanted) && isMeant(part.version(), wanted))
        .map(part -> (part.is("cargo") ? "crate " : "") + part.name() + " " + part.version())
        .toList();
  }

  /// A package or a crate has one name. A library has others in each distribution.
  private static boolean hasName(String purl, String name, Requirement wanted) {
    return purl.matches("pkg:(pypi|cargo)/.*")
        ? ProjectName.normalise(name).equals(wanted.name().value())
        : UpstreamProject.isMeant(wanted.name(), name);
  }

  /// A version that cannot be compared may be meant.
  private static boolean isMeant(String version, Requirement wanted) {
    return Version.tryParse(version).map(wanted.specifier()::contains).orElse(true);
  }
}
