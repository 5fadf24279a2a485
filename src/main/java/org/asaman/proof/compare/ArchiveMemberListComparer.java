package org.asaman.proof.compare;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.proof.model.ArchiveDifference;
import org.jspecify.annotations.Nullable;

/// Two opened archives, outer or nested.
///
/// @param name the path of the nested archive, empty for the outer one
record ArchiveMemberListComparer(
    DiffableArchive left,
    DiffableArchive right,
    String name,
    int depth,
    FileContentComparer explainer) {

  /// Tells all differences, those of the archives first, and says how alike they are.
  ArchiveSimilarityLevel compare(boolean wheels) {
    new ArchiveMetadataComparer(left, right, name, explainer.budget()).tell();
    Map<String, ArchiveMemberAttributes> lefts = left.members;
    Map<String, ArchiveMemberAttributes> rights = right.members;
    Set<String> differing = new TreeSet<>(lefts.keySet());
    differing.addAll(rights.keySet());
    differing.removeIf(path -> holdTheSame(lefts.get(path), rights.get(path)));
    for (String path : differing) {
      member(path, lefts.get(path), rights.get(path), differing);
    }
    return likeness(differing, wheels);
  }

  /// A folder that has a member of its own in one archive alone makes no difference.
  private static boolean holdTheSame(
      @Nullable ArchiveMemberAttributes left, @Nullable ArchiveMemberAttributes right) {
    if (left != null && right != null) {
      return left.sameAs(right);
    }
    return (left == null || left.folder()) && (right == null || right.folder());
  }

  private void member(
      String path,
      @Nullable ArchiveMemberAttributes leftMember,
      @Nullable ArchiveMemberAttributes rightMember,
      Set<String> differing) {
    if (leftMember == null || rightMember == null) {
      tell(path, leftMember == null ? "only right" : "only left", leftMember, rightMember);
    } else if (leftMember.type() != rightMember.type()) {
      tell(path, "type", leftMember, rightMember);
    } else if (leftMember.type() == ArchiveMemberAttributes.Type.LINK) {
      tell(path, "target", leftMember, rightMember);
    } else if (!leftMember.digest().equals(rightMember.digest())) {
      content(path, leftMember.digest(), rightMember.digest(), differing);
    }
  }

  private void tell(
      String path,
      String place,
      @Nullable ArchiveMemberAttributes leftMember,
      @Nullable ArchiveMemberAttributes rightMember) {
    String leftWords = leftMember == null ? "" : leftMember.words();
    String rightWords = rightMember == null ? "" : rightMember.words();
    tell(path, ArchiveDifference.Kind.MEMBER, place, leftWords, rightWords);
  }

  private void tell(
      String path, ArchiveDifference.Kind kind, String place, String leftWords, String rightWords) {
    explainer
        .budget()
        .add(DifferenceSnippets.difference(told(path), kind, place, leftWords, rightWords));
  }

  private void content(String path, Digest leftDigest, Digest rightDigest, Set<String> differing) {
    BoundedDifferenceCollector budget = explainer.budget();
    if (budget.full()
        || Math.max(leftDigest.size(), rightDigest.size()) > DiffableArchive.MOST_BYTES) {
      tell(path, ArchiveDifference.Kind.BINARY, "content", words(leftDigest), words(rightDigest));
      return;
    }
    byte[] leftBytes = left.read(path);
    byte[] rightBytes = right.read(path);
    if (FileNameClassifier.isRecord(path)) {
      WheelRecordFileComparer.compare(told(path), leftBytes, rightBytes, differing)
          .forEach(budget::add);
    } else {
      explainer.explain(told(path), path, leftBytes, rightBytes, depth);
    }
  }

  private static String words(Digest digest) {
    return digest.size() + " bytes, SHA-256 " + digest.hash();
  }

  private String told(String path) {
    return DisplayTextSanitizer.escape(name.isEmpty() ? path : name + "!/" + path);
  }

  private static ArchiveSimilarityLevel likeness(Set<String> differing, boolean wheels) {
    // Canonical writing makes RECORD anew and leaves out what signs it.
    String written = FileNameClassifier.DIST_INFO + "RECORD(\\.jws|\\.p7s)?";
    String about = wheels ? FileNameClassifier.DIST_INFO + ".*" : ".*\\.egg-info/.*|[^/]*/PKG-INFO";
    List<String> counted =
        differing.stream().filter(path -> !(wheels && path.matches(written))).toList();
    return counted.isEmpty()
        ? ArchiveSimilarityLevel.EQUIVALENT
        : counted.stream().allMatch(path -> path.matches(about))
            ? ArchiveSimilarityLevel.METADATA_ONLY
            : ArchiveSimilarityLevel.DIFFERENT;
  }
}
