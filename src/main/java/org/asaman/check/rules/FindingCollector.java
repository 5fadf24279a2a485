package org.asaman.check.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.asaman.check.compare.diff.TextLineComparer;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;

/// Collects the findings, at most one per file, from comparing a published wheel or sdist with its
/// source.
public final class FindingCollector {
  private static final int MAX_DETAIL_CHARS = 200;
  private static final int MAX_FILES_WITH_DIFF = 50;

  private final Map<String, VerificationFinding> findingsByPath = new TreeMap<>();
  private int diffCount;

  public void add(FindingType findingType, String path) {
    add(VerificationFinding.of(findingType, path));
  }

  public void addUncheckedFile(String path, String reason) {
    add(createRemark(FindingType.NOT_CHECKED, path, reason));
  }

  /// Creates a finding that is explained by free text, which may be untrusted.
  public static VerificationFinding createRemark(FindingType type, String path, String remark) {
    return VerificationFinding.of(type, path)
        .withMessageDetail(new VerificationFindingDetail.Remark(sanitizeDetail(remark)));
  }

  /// Creates the detail of a finding that names another file, whose path may be untrusted.
  public static VerificationFindingDetail relatedFile(String path) {
    return new VerificationFindingDetail.RelatedFilePath(sanitizeDetail(path));
  }

  public void addUndeclaredInCommit(String path, CodedReason reason, String declaration) {
    add(
        VerificationFinding.of(FindingType.NOT_DECLARED_IN_COMMIT, path)
            .withMessageDetail(
                new VerificationFindingDetail.ChangedDeclaration(
                    sanitizeDetail(declaration), Optional.of(reason))));
  }

  /// Adds the finding, replacing any earlier finding about the same file.
  public void add(VerificationFinding finding) {
    findingsByPath.merge(
        finding.path(),
        finding,
        (existingFinding, newFinding) ->
            newFinding.withFingerprint(newFinding.fingerprint().or(existingFinding::fingerprint)));
  }

  /// Adds a finding about a file, if that file has no finding yet or only an informational one.
  public void addIfAbsentOrInformational(VerificationFinding finding) {
    findingsByPath.merge(
        finding.path(), finding, (earlier, _) -> earlier.isMinor() ? finding : earlier);
  }

  public void addMissingFile(FindingType findingType, String path) {
    add(new VerificationFinding(findingType, path, false, true, List.of()));
  }

  public void removeFinding(String path) {
    findingsByPath.remove(path);
  }

  public boolean hasFinding(String path) {
    return findingsByPath.containsKey(path);
  }

  /// Makes a file's finding informational if the file is never loaded at run time, as with a type
  /// stub.
  ///
  /// @param pathInTrees the file's path in `trees`, such as `.data/headers/a.h`
  /// @param pathInArchive the file's path in the published archive, such as
  ///   `demo-1.0.data/headers/a.h`
  public void downgradeIfNeverLoaded(
      PublishedAndExpectedFileTrees trees, String pathInTrees, String pathInArchive) {
    findingsByPath.computeIfPresent(
        pathInArchive,
        (_, finding) ->
            NonRuntimeFileDetector.isNeverLoaded(trees, pathInTrees) ? finding.asMinor() : finding);
  }

  /// Applies `attachFingerprint` to each finding that still lacks a fingerprint (the hashes of the
  /// affected file).
  public void attachMissingFingerprints(UnaryOperator<VerificationFinding> attachFingerprint) {
    findingsByPath.replaceAll((_, finding) ->
        finding.fingerprint().isPresent() ? finding : attachFingerprint.apply(finding));
  }

  /// Returns a copy of the finding with a fingerprint: the hashes of the published file and its
  /// source file.
  public static VerificationFinding attachFingerprint(
      VerificationFinding finding,
      FileTree publishedFiles,
      String path,
      Optional<FileContentFingerprint> sourceFingerprint) {
    // `verify --accept` saves the fingerprint, so that a reviewed file is reported again if it
    // changes.
    String publishedHash =
        publishedFiles.hasFile(finding.path())
            ? publishedFiles.fingerprint(finding.path()).sha256()
            : "";
    // A content hash cannot identify a problem such as a symlink, so hash the finding's type and
    // detail as well in those cases.
    boolean isAboutContent =
        !finding.type().isAboutArchiveStructure()
            && !Set.of(FindingType.LINK, FindingType.FILE_TYPE, FindingType.NOT_DECLARED_IN_COMMIT)
                .contains(finding.type());
    String sourceHash = sourceFingerprint.map(FileContentFingerprint::sha256).orElse("");
    if (isAboutContent) {
      return finding.withFingerprint(new FindingFingerprint(path, publishedHash, sourceHash));
    }
    String scope = publishedHash + finding.type();
    VerificationFindingDetail detail = finding.messageDetail().orElse(null);
    if (detail instanceof VerificationFindingDetail.ChangedDeclaration declaration
        && declaration.reason().isPresent()) {
      return finding.withFingerprint(
          FindingFingerprint.ofReason(path, scope, declaration.reason().get(), sourceHash));
    }
    String detailHash = Digest.ofUtf8(scope + (detail == null ? "" : detail.text())).hash();
    return finding.withFingerprint(new FindingFingerprint(path, detailHash, sourceHash));
  }

  /// Returns a copy of the finding with a fingerprint: the hashes of the affected file in
  /// `publishedFiles` and in `sourceFiles`.
  public static VerificationFinding attachFingerprint(
      VerificationFinding finding, FileTree publishedFiles, FileTree sourceFiles) {
    return attachFingerprint(
        finding,
        publishedFiles,
        finding.path(),
        Optional.of(finding.path()).filter(sourceFiles::hasFile).map(sourceFiles::fingerprint));
  }

  /// Returns all findings, including informational ones, most severe first.
  public List<VerificationFinding> sortedFindings() {
    return findingsByPath.values().stream().sorted(VerificationFinding.WORST_FIRST).toList();
  }

  /// Adds a finding for a file whose published content differs from the expected content.
  ///
  /// @param pathInTrees the file's path in `trees`, such as `.data/scripts/run`
  /// @param pathInArchive the file's path in the published archive, such as
  ///   `demo-1.0.data/scripts/run`
  public void addChangedFile(
      FindingType findingType,
      PublishedAndExpectedFileTrees trees,
      String pathInTrees,
      String pathInArchive) {
    byte[] published = trees.published.readBytes(pathInTrees).orElse(null);
    byte[] expected = published == null ? null : trees.expected.readBytes(pathInTrees).orElse(null);
    List<ArchiveDifference> differences = List.of();
    Optional<VerificationFindingDetail> addedLine = Optional.empty();
    if (published != null && expected != null) {
      addedLine = describeFirstAddedLine(published, expected);
      if (diffCount++ < MAX_FILES_WITH_DIFF) {
        differences =
            TextLineComparer.compareIgnoringLineEndings(pathInArchive, published, expected);
      }
    }
    if (differences.isEmpty()) {
      differences = List.of(describeBinaryDifference(trees, pathInTrees, pathInArchive));
    }
    add(
        new VerificationFinding(findingType, pathInArchive, true, true, differences)
            .withMessageDetail(addedLine));
  }

  private static ArchiveDifference describeBinaryDifference(
      PublishedAndExpectedFileTrees trees, String pathInTrees, String pathInArchive) {
    FileContentFingerprint published = trees.published.fingerprint(pathInTrees);
    FileContentFingerprint expected = trees.expected.fingerprint(pathInTrees);
    Function<FileContentFingerprint, String> formatSizeOrHash =
        fingerprint ->
            published.size() == expected.size()
                ? fingerprint.sha256().substring(0, 12)
                : fingerprint.size() + " bytes";
    return new ArchiveDifference(
        pathInArchive,
        ArchiveDifference.Kind.BINARY,
        published.equalsIgnoringLineEndings(expected)
            ? "line ends"
            : published.size() == expected.size() ? "hash" : "size",
        formatSizeOrHash.apply(published),
        formatSizeOrHash.apply(expected),
        List.of());
  }

  /// Adds a finding and returns true if a published metadata file lists the wrong requirements or
  /// entry points.
  ///
  /// @param pathInTrees the file's path in `trees`, such as `.dist-info/METADATA`
  /// @param pathInArchive the file's path in the published archive, such as
  ///   `demo-1.0.dist-info/METADATA`
  public boolean addMetadataMismatch(
      PublishedAndExpectedFileTrees trees, String pathInTrees, String pathInArchive) {
    Optional<RequirementAndEntryPointComparer.MetadataMismatch> requirementMismatch =
        RequirementAndEntryPointComparer.compareRequirements(trees, pathInTrees);
    RequirementAndEntryPointComparer.MetadataMismatch mismatch =
        requirementMismatch
            .or(() -> RequirementAndEntryPointComparer.compareEntryPoints(trees, pathInTrees))
            .orElse(null);
    if (mismatch == null || mismatch.isEmpty()) {
      return false;
    }
    String detail = ProblemFormatter.abbreviateList(formatEntries(mismatch, "", "without "), 1);
    List<String> diffLines = formatEntries(mismatch, "-", "+");
    boolean isAgainstCommit = trees.project().files() instanceof CommitFileTree;
    boolean needsBuildToConfirm = mismatch.mayBeDynamic() && mismatch.missingEntries().isEmpty();
    FindingType type =
        needsBuildToConfirm
            ? FindingType.NOT_CHECKED
            : isAgainstCommit
                ? FindingType.NOT_DECLARED_IN_COMMIT
                : requirementMismatch.isPresent()
                    ? FindingType.REQUIREMENTS
                    : FindingType.ENTRY_POINTS;
    String place = requirementMismatch.isPresent() ? "requirements" : "entry points";
    ArchiveDifference difference =
        new ArchiveDifference(
            pathInArchive, ArchiveDifference.Kind.METADATA, place, "", "", diffLines);
    boolean isPublished = trees.published.hasFile(pathInTrees);
    add(
        new VerificationFinding(type, pathInArchive, isPublished, !isPublished, List.of(difference))
            .withMessageDetail(
                needsBuildToConfirm
                    ? new VerificationFindingDetail.Remark("only a build can confirm " + detail)
                    : new VerificationFindingDetail.ChangedDeclaration(
                        detail, Optional.of(mismatch.reason()).filter(_ -> isAgainstCommit))));
    return true;
  }

  private static List<String> formatEntries(
      RequirementAndEntryPointComparer.MetadataMismatch mismatch, String extra, String missing) {
    return mismatch
        .entriesWithPrefix(extra, missing)
        .map(FindingCollector::sanitizeDetail)
        .toList();
  }

  public static Optional<VerificationFindingDetail> describeFirstAddedLine(
      byte[] publishedContent, byte[] expectedContent) {
    return findFirstAddedLine(publishedContent, expectedContent)
        .map(FindingCollector::sanitizeDetail)
        .map(VerificationFindingDetail.AddedLine::new);
  }

  public static Optional<String> findFirstAddedLine(
      byte[] publishedContent, byte[] expectedContent) {
    String text = new String(publishedContent, UTF_8);
    Set<String> expectedLines =
        new String(expectedContent, UTF_8).lines().collect(Collectors.toSet());
    return text.indexOf(0) >= 0
        ? Optional.empty()
        : text.lines().filter(line -> !line.isBlank() && !expectedLines.contains(line)).findFirst();
  }

  public static String sanitizeDetail(String detail) {
    return DisplayTextSanitizer.escape(
        DisplayTextSanitizer.truncate(detail.strip(), MAX_DETAIL_CHARS));
  }
}
