package org.asaman.check.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.asaman.check.buildsystem.metadata.RequirementSetComparer;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.CoreMetadata;
import org.asaman.formats.wheel.EntryPoints;

/// Compares the requirements and entry points in published metadata with those of the source
/// project or the rebuilt wheel.
public final class RequirementAndEntryPointComparer {
  private static final MetadataMismatch NO_MISMATCH =
      new MetadataMismatch(List.of(), List.of(), false);
  static final MetadataMismatch AMBIGUOUS_FILE =
      new MetadataMismatch(List.of("installers may read this file differently"), List.of(), false);

  private RequirementAndEntryPointComparer() {}

  /// The requirements or entry points that a published metadata file wrongly adds or omits.
  ///
  /// @param mayBeDynamic true if the project computes metadata at build time, so the unexpected
  ///   entries may be legitimate
  public record MetadataMismatch(
      List<String> unexpectedEntries, List<String> missingEntries, boolean mayBeDynamic) {
    boolean isEmpty() {
      return unexpectedEntries.isEmpty() && missingEntries.isEmpty();
    }

    Stream<String> entriesWithPrefix(String unexpectedPrefix, String missingPrefix) {
      return Stream.concat(
          unexpectedEntries.stream().map(unexpectedPrefix::concat),
          missingEntries.stream().map(missingPrefix::concat));
    }

    CodedReason reason() {
      if (equals(AMBIGUOUS_FILE)) {
        return ReasonCode.AMBIGUOUS_FILE.with();
      }
      CodedReason firstEntry =
          unexpectedEntries.isEmpty()
              ? ReasonCode.MISSING_ENTRY.with(missingEntries.getFirst())
              : ReasonCode.EXTRA_ENTRY.with(unexpectedEntries.getFirst());
      int otherCount = unexpectedEntries.size() + missingEntries.size() - 1;
      return otherCount == 0 ? firstEntry : ReasonCode.MORE_ENTRIES.with(firstEntry, otherCount);
    }
  }

  static boolean hasExpectedRequirements(PublishedAndExpectedFileTrees trees, String path) {
    return compareRequirements(trees, path).filter(MetadataMismatch::isEmpty).isPresent();
  }

  static boolean hasExpectedEntryPoints(PublishedAndExpectedFileTrees trees, String path) {
    return compareEntryPoints(trees, path).filter(MetadataMismatch::isEmpty).isPresent();
  }

  /// Returns a hash of the requirements or entry points that a published metadata file wrongly adds
  /// or omits, if any.
  static Optional<String> hashMismatch(PublishedAndExpectedFileTrees trees, String path) {
    Optional<byte[]> content =
        AllowGeneratedMetadataRules.toMetadataFileName(trees, path).isEmpty()
            ? Optional.empty()
            : trees.published.readMetadataFile(path);
    // Hash only the mismatch, so that a user who has accepted it need not review it again in later
    // releases.
    // Return no hash for a file that installers may parse in different ways.
    return content
        .flatMap(bytes ->
            path.endsWith("/entry_points.txt")
                ? EntryPoints.parse(bytes).flatMap(_ -> compareEntryPoints(trees, path))
                : compareRequirements(trees, path)
                    .filter(_ ->
                        path.endsWith("/requires.txt")
                            || CoreMetadata.parse(bytes).interpretations().size() == 1))
        .filter(mismatch -> !mismatch.isEmpty())
        .map(mismatch -> String.join("\0", mismatch.entriesWithPrefix("+", "-").sorted().toList()))
        .map(entries -> Digest.ofUtf8(entries).hash());
  }

  private static DeclaredProjectMetadata resolveDeclaredMetadata(
      PublishedAndExpectedFileTrees trees) {
    return trees.eggInfoMetadata.get().fillDynamicFields(trees.project().metadata());
  }

  /// Compares the requirements in a published `METADATA`, `PKG-INFO` or `requires.txt` with the
  /// expected ones. Returns empty if the file is not valid metadata for the release being verified.
  public static Optional<MetadataMismatch> compareRequirements(
      PublishedAndExpectedFileTrees trees, String path) {
    String fileName = AllowGeneratedMetadataRules.toMetadataFileName(trees, path);
    if (!trees.published.hasFile(path)
        || !fileName.matches(trees.isSdist() ? "PKG-INFO|requires\\.txt" : "METADATA")) {
      return Optional.empty();
    }
    byte[] content = trees.published.readMetadataFile(path).orElse(null);
    if (content == null) {
      return Optional.empty();
    }
    if (fileName.equals("requires.txt")) {
      return Optional.of(
          compareRequirementLists(
              trees,
              DeclaredRequirement.parseEggRequiresTxt(new String(content, UTF_8)),
              resolveDeclaredMetadata(trees).requirements()));
    }
    CoreMetadata publishedMetadata = CoreMetadata.parse(content);
    if (!publishedMetadata.interpretations().stream()
            .allMatch(interpretation ->
                interpretation.names().equals(Set.of(trees.release().name().value())))
        || !PackageMetadataHeaders.parse(content).values("Version").stream()
            .map(Version::tryParse)
            .toList()
            .equals(List.of(Optional.of(trees.release().version())))) {
      return Optional.empty();
    }
    List<MetadataMismatch> mismatches =
        publishedMetadata.interpretations().stream()
            .map(interpretation ->
                trees.comparisonKind == FileTreeComparisonKind.REBUILD
                    ? compareWithRebuiltMetadata(trees, path, publishedMetadata, interpretation)
                    : compareWithDeclaredMetadata(trees, interpretation))
            .toList();
    return mismatches.stream()
        .filter(mismatch -> !mismatch.isEmpty())
        .findFirst()
        .or(() -> Optional.of(mismatches.getFirst()));
  }

  private static MetadataMismatch compareWithRebuiltMetadata(
      PublishedAndExpectedFileTrees trees,
      String path,
      CoreMetadata publishedMetadata,
      CoreMetadata.Interpretation interpretation) {
    CoreMetadata rebuiltMetadata =
        CoreMetadata.parse(trees.expected.readMetadataFile(path).orElse(new byte[0]));
    if (rebuiltMetadata.equals(publishedMetadata)) {
      return NO_MISMATCH;
    }
    CoreMetadata.Interpretation expected = rebuiltMetadata.interpretations().getFirst();
    MetadataMismatch mismatch =
        compareRequirementLists(
            trees,
            parseRequirements(interpretation),
            PartiallyKnownList.of(parseRequirements(expected)));
    return extendMismatch(
        mismatch,
        findRequiresPythonMismatch(
            interpretation,
            DeclaredRequirement.tryParseSpecifiers(String.join(",", expected.requiresPython()))),
        expected.extras().equals(interpretation.extras())
            ? Stream.empty()
            : Stream.of("Provides-Extra"));
  }

  private static MetadataMismatch compareWithDeclaredMetadata(
      PublishedAndExpectedFileTrees trees, CoreMetadata.Interpretation interpretation) {
    DeclaredProjectMetadata declaredMetadata = resolveDeclaredMetadata(trees);
    List<DeclaredRequirement> requirements = parseRequirements(interpretation);
    MetadataMismatch mismatch =
        compareRequirementLists(trees, requirements, declaredMetadata.requirements());
    if (trees.isSdist()) {
      return mismatch;
    }
    Set<String> usedExtras =
        requirements.stream()
            .flatMap(DeclaredRequirement::findExtraNames)
            .collect(Collectors.toSet());
    // Report missing `Provides-Extra` fields, because pip ignores the requirements of an undeclared
    // extra.
    TomlTableReader extras = trees.project().pyproject().tableAt("project.optional-dependencies");
    Stream<String> missingExtras =
        Stream.concat(
                trees.eggInfoMetadata.get().pkgInfo().values("Provides-Extra").stream(),
                extras.keys().stream())
            .map(ProjectName::normalize)
            .distinct()
            .filter(extra -> !interpretation.extras().contains(extra))
            .filter(usedExtras::contains)
            .map("Provides-Extra "::concat);
    return extendMismatch(
        mismatch,
        findRequiresPythonMismatch(
            interpretation,
            declaredMetadata
                .requiresPython()
                .filter(specifiers ->
                    !specifiers.clauses().isEmpty()
                        || trees.project().files() instanceof SdistFileTree)),
        missingExtras);
  }

  private static Stream<String> findRequiresPythonMismatch(
      CoreMetadata.Interpretation interpretation, Optional<VersionSpecifierSet> expected) {
    String requiresPython = String.join(",", interpretation.requiresPython());
    return expected.stream()
        .filter(specifiers ->
            DeclaredRequirement.tryParseSpecifiers(requiresPython)
                .filter(publishedSpecifiers ->
                    RequirementSetComparer.allowSameVersions(
                        List.of(publishedSpecifiers), List.of(specifiers)))
                .isEmpty())
        .map(_ -> "Requires-Python " + requiresPython);
  }

  private static MetadataMismatch extendMismatch(
      MetadataMismatch mismatch, Stream<String> unexpectedEntries, Stream<String> missingEntries) {
    return new MetadataMismatch(
        Stream.concat(mismatch.unexpectedEntries().stream(), unexpectedEntries).toList(),
        Stream.concat(mismatch.missingEntries().stream(), missingEntries).toList(),
        mismatch.mayBeDynamic());
  }

  private static List<DeclaredRequirement> parseRequirements(
      CoreMetadata.Interpretation interpretation) {
    return interpretation.requirements().stream().map(DeclaredRequirement::parse).toList();
  }

  private static MetadataMismatch compareRequirementLists(
      PublishedAndExpectedFileTrees trees,
      List<DeclaredRequirement> publishedRequirements,
      PartiallyKnownList<DeclaredRequirement> declaredRequirements) {
    ProjectName projectName = trees.release().name();
    Optional<VersionSpecifierSet> requiresPython = trees.project().metadata().requiresPython();
    // Older build backends list no requirements in an sdist's metadata, so an empty list is not a
    // mismatch.
    boolean isSdistWithoutRequirements = trees.isSdist() && publishedRequirements.isEmpty();
    return new MetadataMismatch(
        formatRequirements(
            new RequirementSetComparer(
                    declaredRequirements.possibleItems(), projectName, requiresPython)
                .findUndeclared(publishedRequirements)),
        isSdistWithoutRequirements
            ? List.of()
            : formatRequirements(
                new RequirementSetComparer(publishedRequirements, projectName, requiresPython)
                    .findWithoutEquivalent(declaredRequirements.certainItems())),
        (declaredRequirements.mayHaveUnknownItems()
                || trees.project().metadata().hasDynamicExtras())
            && trees.project().files() instanceof CommitFileTree);
  }

  private static List<String> formatRequirements(List<DeclaredRequirement> requirements) {
    return requirements.stream().map(DeclaredRequirement::text).distinct().toList();
  }

  /// Compares a published `entry_points.txt` with the project's expected entry points. Returns
  /// empty if `path` is any other file.
  public static Optional<MetadataMismatch> compareEntryPoints(
      PublishedAndExpectedFileTrees trees, String path) {
    if (!AllowGeneratedMetadataRules.toMetadataFileName(trees, path).equals("entry_points.txt")) {
      return Optional.empty();
    }
    Function<FileTree, Optional<List<String>>> readEntryPoints =
        tree -> tree.readMetadataFile(path).flatMap(EntryPoints::parse).map(EntryPoints::lines);
    Optional<List<String>> publishedEntryPoints = readEntryPoints.apply(trees.published);
    if (publishedEntryPoints.isEmpty()) {
      return Optional.of(
          trees.testPublishedAndExpected(path, FileContentClassifier::equalsIgnoringLineEndings)
              ? NO_MISMATCH
              : AMBIGUOUS_FILE);
    }
    PartiallyKnownList<String> declaredEntryPoints =
        trees.comparisonKind == FileTreeComparisonKind.REBUILD
            ? PartiallyKnownList.of(readEntryPoints.apply(trees.expected).orElse(List.of("?")))
            : resolveDeclaredMetadata(trees).entryPoints();
    Set<String> allowedEntryPoints =
        declaredEntryPoints.possibleItems().stream()
            .map(EntryPoints::maskPythonMinorVersion)
            .collect(Collectors.toSet());
    // An allowed entry point with extras, such as `pkg:main[cli]`, also satisfies a declaration of
    // `pkg:main`.
    Set<String> presentEntryPoints =
        publishedEntryPoints.get().stream()
            .map(EntryPoints::maskPythonMinorVersion)
            .filter(allowedEntryPoints::contains)
            .flatMap(line -> Stream.of(line, line.replaceFirst("\\[[^\\[]*]$", "")))
            .collect(Collectors.toSet());
    return Optional.of(
        new MetadataMismatch(
            findUnlisted(publishedEntryPoints.get(), allowedEntryPoints).toList(),
            findUnlisted(declaredEntryPoints.certainItems(), presentEntryPoints)
                .distinct()
                .toList(),
            declaredEntryPoints.mayHaveUnknownItems()
                && trees.project().files() instanceof CommitFileTree));
  }

  private static Stream<String> findUnlisted(List<String> entryPoints, Set<String> maskedLines) {
    return entryPoints.stream()
        .filter(line -> !maskedLines.contains(EntryPoints.maskPythonMinorVersion(line)));
  }
}
