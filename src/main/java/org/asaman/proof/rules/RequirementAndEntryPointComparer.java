package org.asaman.proof.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.CoreMetadata;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.proof.project.DeclaredProjectMetadata;
import org.asaman.proof.project.DeclaredRequirement;
import org.asaman.proof.project.PartiallyKnownList;
import org.asaman.proof.project.RequirementSetComparer;
import org.asaman.proof.tree.CommitFileTree;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.SdistFileTree;

/// Metadata that installs exactly the requirements and entry points of the trusted side.
final class RequirementAndEntryPointComparer {
  private RequirementAndEntryPointComparer() {}

  /// What a file has too many or too few.
  ///
  /// @param computed whether code that did not run may give what it adds
  record Mismatch(List<String> added, List<String> dropped, boolean computed) {
    boolean isEmpty() {
      return added.isEmpty() && dropped.isEmpty();
    }
  }

  static boolean hasRequirements(PublishedAndExpectedFileTrees sides, String path) {
    return requirements(sides, path).filter(Mismatch::isEmpty).isPresent();
  }

  static boolean hasEntryPoints(PublishedAndExpectedFileTrees sides, String path) {
    return entryPoints(sides, path).filter(Mismatch::isEmpty).isPresent();
  }

  /// The digest of the lines that differ, which outlasts the version in the file. Empty for any
  /// other file, and where installers may read more in it.
  static Optional<String> digest(PublishedAndExpectedFileTrees sides, String path) {
    Optional<byte[]> content =
        DistInfoAndEggInfoFileRules.name(sides, path).isEmpty()
            ? Optional.empty()
            : sides.found.metadata(path);
    return content
        .flatMap(bytes ->
            path.endsWith("/entry_points.txt")
                ? EntryPoints.parse(bytes).flatMap(_ -> entryPoints(sides, path))
                : requirements(sides, path)
                    .filter(_ ->
                        path.endsWith("/requires.txt")
                            || CoreMetadata.parse(bytes).interpretations().size() == 1))
        .filter(mismatch -> !mismatch.isEmpty())
        .map(mismatch ->
            Digest.ofUtf8(
                    Stream.concat(
                            mismatch.added().stream().map("+"::concat),
                            mismatch.dropped().stream().map("-"::concat))
                        .sorted()
                        .collect(Collectors.joining("\0")))
                .hash());
  }

  private static DeclaredProjectMetadata declared(PublishedAndExpectedFileTrees sides) {
    return sides.generated.get().complete(sides.project().metadata());
  }

  /// Empty for another file, and for one that is malformed or names another release.
  static Optional<Mismatch> requirements(PublishedAndExpectedFileTrees sides, String path) {
    String name = DistInfoAndEggInfoFileRules.name(sides, path);
    if (!sides.found.has(path)
        || !name.matches(
            sides.link == FileTreeComparisonKind.SOURCE ? "PKG-INFO|requires\\.txt" : "METADATA")) {
      return Optional.empty();
    }
    return sides
        .found
        .metadata(path)
        .flatMap(content -> {
          if (name.equals("requires.txt")) {
            return Optional.of(
                compare(
                    sides,
                    DeclaredRequirement.ofEgg(new String(content, UTF_8)),
                    declared(sides).requirements()));
          }
          CoreMetadata found = CoreMetadata.parse(content);
          if (!found.interpretations().stream()
                  .allMatch(
                      reading -> reading.names().equals(Set.of(sides.release().name().value())))
              || !PackageMetadataHeaders.parse(content).values("Version").stream()
                  .map(Version::tryParse)
                  .toList()
                  .equals(List.of(Optional.of(sides.release().version())))) {
            return Optional.empty();
          }
          List<Mismatch> all =
              found.interpretations().stream()
                  .map(reading ->
                      sides.link == FileTreeComparisonKind.REBUILD
                          ? withRebuild(sides, path, found, reading)
                          : withSettings(sides, reading))
                  .toList();
          return all.stream()
              .filter(one -> !one.isEmpty())
              .findFirst()
              .or(() -> Optional.of(all.getFirst()));
        });
  }

  private static Mismatch withRebuild(
      PublishedAndExpectedFileTrees sides,
      String path,
      CoreMetadata found,
      CoreMetadata.Interpretation reading) {
    CoreMetadata rebuilt = CoreMetadata.parse(sides.expected.metadata(path).orElse(new byte[0]));
    if (rebuilt.equals(found)) {
      return new Mismatch(List.of(), List.of(), false);
    }
    CoreMetadata.Interpretation expected = rebuilt.interpretations().getFirst();
    Mismatch lines = compare(sides, parsed(reading), PartiallyKnownList.of(parsed(expected)));
    return with(
        lines,
        pythons(
            reading, DeclaredRequirement.specifiers(String.join(",", expected.requiresPython()))),
        expected.extras().equals(reading.extras()) ? Stream.empty() : Stream.of("Provides-Extra"));
  }

  private static Mismatch withSettings(
      PublishedAndExpectedFileTrees sides, CoreMetadata.Interpretation reading) {
    DeclaredProjectMetadata declared = declared(sides);
    Mismatch lines = compare(sides, parsed(reading), declared.requirements());
    if (sides.link == FileTreeComparisonKind.SOURCE) {
      return lines;
    }
    // pip ignores the requirements of an extra that is not declared.
    Stream<String> extras =
        Stream.concat(
                sides.generated.get().pkgInfo().values("Provides-Extra").stream(),
                sides
                    .project()
                    .pyproject()
                    .tableAt("project.optional-dependencies")
                    .keys()
                    .stream())
            .map(ProjectName::normalize)
            .distinct()
            .filter(extra -> !reading.extras().contains(extra))
            .filter(
                parsed(reading).stream()
                        .flatMap(DeclaredRequirement::extras)
                        .collect(Collectors.toSet())
                    ::contains)
            .map("Provides-Extra "::concat);
    return with(
        lines,
        pythons(
            reading,
            declared
                .pythons()
                .filter(set ->
                    !set.clauses().isEmpty() || sides.project().files() instanceof SdistFileTree)),
        extras);
  }

  private static Stream<String> pythons(
      CoreMetadata.Interpretation reading, Optional<VersionSpecifierSet> expected) {
    String text = String.join(",", reading.requiresPython());
    return expected.stream()
        .filter(set ->
            DeclaredRequirement.specifiers(text)
                .filter(found -> RequirementSetComparer.sameVersions(List.of(found), List.of(set)))
                .isEmpty())
        .map(_ -> "Requires-Python " + text);
  }

  private static Mismatch with(Mismatch lines, Stream<String> added, Stream<String> dropped) {
    return new Mismatch(
        Stream.concat(lines.added().stream(), added).toList(),
        Stream.concat(lines.dropped().stream(), dropped).toList(),
        lines.computed());
  }

  private static List<DeclaredRequirement> parsed(CoreMetadata.Interpretation reading) {
    return reading.requirements().stream().map(DeclaredRequirement::parse).toList();
  }

  private static Mismatch compare(
      PublishedAndExpectedFileTrees sides,
      List<DeclaredRequirement> found,
      PartiallyKnownList<DeclaredRequirement> declared) {
    ProjectName name = sides.release().name();
    Optional<VersionSpecifierSet> pythons = sides.project().metadata().pythons();
    // The sdists of older backends list none.
    boolean silent = sides.link == FileTreeComparisonKind.SOURCE && found.isEmpty();
    return new Mismatch(
        texts(new RequirementSetComparer(declared.possible(), name, pythons).undeclared(found)),
        silent
            ? List.of()
            : texts(new RequirementSetComparer(found, name, pythons).lacks(declared.certain())),
        (declared.open() || sides.project().metadata().openExtras())
            && sides.project().files() instanceof CommitFileTree);
  }

  private static List<String> texts(List<DeclaredRequirement> lines) {
    return lines.stream().map(DeclaredRequirement::text).distinct().toList();
  }

  /// Empty for another file.
  static Optional<Mismatch> entryPoints(PublishedAndExpectedFileTrees sides, String path) {
    if (!DistInfoAndEggInfoFileRules.name(sides, path).equals("entry_points.txt")) {
      return Optional.empty();
    }
    Function<FileTree, Optional<List<String>>> read =
        tree -> tree.metadata(path).flatMap(EntryPoints::parse).map(EntryPoints::lines);
    Optional<List<String>> found = read.apply(sides.found);
    if (found.isEmpty()) {
      return Optional.of(
          new Mismatch(
              sides.both(path, FileContentClassifier::sameLines)
                  ? List.of()
                  : List.of("installers may read this file differently"),
              List.of(),
              false));
    }
    PartiallyKnownList<String> declared =
        sides.link == FileTreeComparisonKind.REBUILD
            ? PartiallyKnownList.of(read.apply(sides.expected).orElse(List.of("?")))
            : declared(sides).entryPoints();
    Set<String> possible =
        declared.possible().stream()
            .map(EntryPoints::maskPythonMinorVersion)
            .collect(Collectors.toSet());
    // A target with declared extras also stands for the one without.
    Set<String> present =
        found.get().stream()
            .map(EntryPoints::maskPythonMinorVersion)
            .filter(possible::contains)
            .flatMap(line -> Stream.of(line, line.replaceFirst("\\[[^\\[]*]$", "")))
            .collect(Collectors.toSet());
    return Optional.of(
        new Mismatch(
            found.get().stream()
                .filter(line -> !possible.contains(EntryPoints.maskPythonMinorVersion(line)))
                .toList(),
            declared.certain().stream()
                .filter(line -> !present.contains(EntryPoints.maskPythonMinorVersion(line)))
                .distinct()
                .toList(),
            declared.open() && sides.project().files() instanceof CommitFileTree));
  }
}
