package org.asaman.check.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.GitAttributes;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.formats.digest.FileContentFingerprint;

/// Accepts the changes that `git checkout` or `git archive` makes to a file because of
/// `.gitattributes`, such as Git LFS downloads and `export-subst` expansion.
final class AllowGitAttributesConversionRule implements HarmlessDifferenceRule {
  private static final Pattern LFS_POINTER_PATTERN =
      Pattern.compile("version \\S+/spec/v1\noid sha256:([0-9a-f]{64})\nsize (\\d{1,18})\n");

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    if (!trees.published.hasFile(path)
        || !trees.expected.hasFile(path)
        || !(trees.project().files() instanceof CommitFileTree commit)) {
      return false;
    }
    GitAttributes attributes = trees.project().gitAttributes();
    String sourcePath = trees.findSourcePath(path).orElse("");
    if (sourcePath.isEmpty()) {
      return false;
    }
    if (attributes.findValue(sourcePath, "filter").equals(Optional.of("lfs"))) {
      Matcher lfsPointerMatcher = LFS_POINTER_PATTERN.matcher(commit.readText(sourcePath));
      FileContentFingerprint publishedFingerprint = trees.published.fingerprint(path);
      return lfsPointerMatcher.matches()
          && lfsPointerMatcher.group(1).equals(publishedFingerprint.sha256())
          && Long.parseLong(lfsPointerMatcher.group(2)) == publishedFingerprint.size();
    }
    Optional<String> encoding = attributes.findValue(sourcePath, "working-tree-encoding");
    boolean usesCrlf =
        attributes.findValue(sourcePath, "eol").equals(Optional.of("crlf"))
            && !attributes.findValue(sourcePath, "text").equals(Optional.of("false"));
    boolean expandsIdKeyword = attributes.isSet(sourcePath, "ident");
    boolean usesExportSubst = attributes.isSet(sourcePath, "export-subst");
    return (usesCrlf || expandsIdKeyword || usesExportSubst || encoding.isPresent())
        && trees.testPublishedAndExpected(
            path,
            (publishedContent, committedContent) -> {
              String publishedText = FileContentClassifier.decodeLatin1(publishedContent);
              String committedText = FileContentClassifier.decodeLatin1(committedContent);
              String text =
                  expandsIdKeyword
                      ? committedText.replace("$Id$", "$Id: " + commit.blobId(sourcePath) + " $")
                      : committedText;
              boolean mayHaveCrlf =
                  committedText.indexOf(0) < 0
                      && (usesCrlf || AllowLineEndingChangeRule.isLineEndingInsensitive(path));
              return Stream.of(text, mayHaveCrlf ? text.replaceAll("\r?\n", "\r\n") : text)
                  .distinct()
                  .flatMap(candidateText ->
                      encoding
                          .map(encodingName -> encodeForWorkingTree(candidateText, encodingName))
                          .orElseGet(() -> Stream.of(candidateText)))
                  .anyMatch(candidateText ->
                      candidateText.equals(publishedText)
                          || (usesExportSubst
                              && new GitArchivePlaceholderMatcher(commit.commit())
                                  .matchesExpansion(candidateText, publishedText)));
            });
  }

  /// Returns the contents that `git checkout` may write for a file with the given
  /// `working-tree-encoding` attribute. The file contents are raw bytes, held in Latin-1 strings.
  private static Stream<String> encodeForWorkingTree(String committedText, String encoding) {
    String encodingName = encoding.toUpperCase(Locale.ROOT);
    // Git stores the text as UTF-8. For plain UTF-16 and UTF-32, the byte order of a checkout
    // depends on the publisher's machine, so return both orders.
    boolean isByteOrderUnspecified = encodingName.matches("UTF-?(16|32)");
    String text =
        (isByteOrderUnspecified || encodingName.endsWith("-BOM") ? "\uFEFF" : "")
            + new String(committedText.getBytes(ISO_8859_1), UTF_8);
    return (isByteOrderUnspecified
            ? Stream.of(encodingName + "LE", encodingName + "BE")
            : Stream.of(encodingName.replace("-BOM", "")))
        .flatMap(charsetName ->
            Stream.ofNullable(
                Charset.forName(charsetName.replaceFirst("^UTF(?=\\d)", "UTF-"), null)))
        .filter(Charset::canEncode)
        .map(charset -> FileContentClassifier.decodeLatin1(text.getBytes(charset)));
  }
}
