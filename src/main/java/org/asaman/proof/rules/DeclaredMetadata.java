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
import org.asaman.proof.project.Declared;
import org.asaman.proof.project.Metadata;
import org.asaman.proof.project.RequirementSet;
import org.asaman.proof.project.Requires;
import org.asaman.proof.tree.CommitFiles;
import org.asaman.proof.tree.Content;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.SdistTree;

/// Metadata that installs exactly the requirements and entry points of the trusted side.
final class DeclaredMetadata {
  private DeclaredMetadata() {}

  /// What a file has too many or too few.
  ///
  /// @param computed whether code that did not run may give what it adds
  record Mismatch(List<String> added, List<String> dropped, boolean computed) {
    boolean isEmpty() {
      return added.isEmpty() && dropped.isEmpty();
    }
  }

  static boolean hasRequirements(Sides sides, String path) {
    return requirements(sides, path).filter(Mismatch::isEmpty).isPresent();
  }

  static boolean hasEntryPoints(Sides sides, String path) {
    return entryPoints(sides, path).filter(Mismatch::isEmpty).isPresent();
  }

  /// The digest of the lines that differ, which outlasts the version in the file. Empty for any
  /// other file, and where installers may read more in it.
  static Optional<String> digest(Sides sides, String path) {
    Optional<byte[]> content =
        InfoFiles.name(sides, path).isEmpty() ? Optional.empty() : sides.found.metadata(path);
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

  private static Metadata declared(Sides sides) {
    return sides.generated.get().complete(sides.project().metadata());
  }

  /// Empty for another file, and for one that is malformed or names another release.
  static Optional<Mismatch> requirements(Sides sides, String path) {
    String name = InfoFiles.name(sides, path);
    if (!sides.found.has(path)
        || !name.matches(sides.link == Link.SOURCE ? "PKG-INFO|requires\\.txt" : "METADATA")) {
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
                    Requires.ofEgg(new String(content, UTF_8)),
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
                      sides.link == Link.REBUILD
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
      Sides sides, String path, CoreMetadata found, CoreMetadata.Interpretation reading) {
    CoreMetadata rebuilt = CoreMetadata.parse(sides.expected.metadata(path).orElse(new byte[0]));
    if (rebuilt.equals(found)) {
      return new Mismatch(List.of(), List.of(), false);
    }
    CoreMetadata.Interpretation expected = rebuilt.interpretations().getFirst();
    Mismatch lines = compare(sides, parsed(reading), Declared.of(parsed(expected)));
    return with(
        lines,
        pythons(reading, Requires.specifiers(String.join(",", expected.requiresPython()))),
        expected.extras().equals(reading.extras()) ? Stream.empty() : Stream.of("Provides-Extra"));
  }

  private static Mismatch withSettings(Sides sides, CoreMetadata.Interpretation reading) {
    Metadata declared = declared(sides);
    Mismatch lines = compare(sides, parsed(reading), declared.requirements());
    if (sides.link == Link.SOURCE) {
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
                parsed(reading).stream().flatMap(Requires::extras).collect(Collectors.toSet())
                    ::contains)
            .map("Provides-Extra "::concat);
    return with(
        lines,
        pythons(
            reading,
            declared
                .pythons()
                .filter(set ->
                    !set.clauses().isEmpty() || sides.project().files() instanceof SdistTree)),
        extras);
  }

  private static Stream<String> pythons(
      CoreMetadata.Interpretation reading, Optional<VersionSpecifierSet> expected) {
    String text = String.join(",", reading.requiresPython());
    return expected.stream()
        .filter(set ->
            Requires.specifiers(text)
                .filter(found -> RequirementSet.sameVersions(List.of(found), List.of(set)))
                .isEmpty())
        .map(_ -> "Requires-Python " + text);
  }

  private static Mismatch with(Mismatch lines, Stream<String> added, Stream<String> dropped) {
    return new Mismatch(
        Stream.concat(lines.added().stream(), added).toList(),
        Stream.concat(lines.dropped().stream(), dropped).toList(),
        lines.computed());
  }

  private static List<Requires> parsed(CoreMetadata.Interpretation reading) {
    return reading.requirements().stream().map(Requires::parse).toList();
  }

  private static Mismatch compare(Sides sides, List<Requires> found, Declared<Requires> declared) {
    ProjectName name = sides.release().name();
    Optional<VersionSpecifierSet> pythons = sides.project().metadata().pythons();
    // The sdists of older backends list none.
    boolean silent = sides.link == Link.SOURCE && found.isEmpty();
    return new Mismatch(
        texts(new RequirementSet(declared.possible(), name, pythons).undeclared(found)),
        silent
            ? List.of()
            : texts(new RequirementSet(found, name, pythons).lacks(declared.certain())),
        (declared.open() || sides.project().metadata().openExtras())
            && sides.project().files() instanceof CommitFiles);
  }

  private static List<String> texts(List<Requires> lines) {
    return lines.stream().map(Requires::text).distinct().toList();
  }

  /// Empty for another file.
  static Optional<Mismatch> entryPoints(Sides sides, String path) {
    if (!InfoFiles.name(sides, path).equals("entry_points.txt")) {
      return Optional.empty();
    }
    Function<FileTree, Optional<List<String>>> read =
        tree -> tree.metadata(path).flatMap(EntryPoints::parse).map(EntryPoints::lines);
    Optional<List<String>> found = read.apply(sides.found);
    if (found.isEmpty()) {
      return Optional.of(
          new Mismatch(
              sides.both(path, Content::sameLines)
                  ? List.of()
                  : List.of("installers may read this file differently"),
              List.of(),
              false));
    }
    Declared<String> declared =
        sides.link == Link.REBUILD
            ? Declared.of(read.apply(sides.expected).orElse(List.of("?")))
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
            declared.open() && sides.project().files() instanceof CommitFiles));
  }
}
