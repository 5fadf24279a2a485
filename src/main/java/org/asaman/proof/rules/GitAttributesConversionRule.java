package org.asaman.proof.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.proof.project.GitAttributes;
import org.asaman.proof.tree.CommitFileTree;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileContentFingerprint;

/// What a checkout or `git archive` makes of a file, by the commit's `.gitattributes`.
final class GitAttributesConversionRule implements HarmlessDifferenceRule {
  private static final Pattern LFS_POINTER =
      Pattern.compile("version \\S+/spec/v1\noid sha256:([0-9a-f]{64})\nsize (\\d{1,18})\n");

  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    if (!sides.found.has(path)
        || !sides.expected.has(path)
        || !(sides.project().files() instanceof CommitFileTree commit)) {
      return false;
    }
    GitAttributes attributes = sides.project().attributes();
    String source = sides.source(path).orElse("");
    if (source.isEmpty()) {
      return false;
    }
    if (attributes.value(source, "filter").equals(Optional.of("lfs"))) {
      Matcher pointer = LFS_POINTER.matcher(commit.text(source));
      FileContentFingerprint found = sides.found.fingerprint(path);
      return pointer.matches()
          && pointer.group(1).equals(found.sha256())
          && Long.parseLong(pointer.group(2)) == found.size();
    }
    Optional<String> encoding = attributes.value(source, "working-tree-encoding");
    boolean crlf =
        attributes.value(source, "eol").equals(Optional.of("crlf"))
            && !attributes.value(source, "text").equals(Optional.of("false"));
    boolean ident = attributes.isSet(source, "ident");
    boolean filled = attributes.isSet(source, "export-subst");
    return (crlf || ident || filled || encoding.isPresent())
        && sides.both(
            path,
            (content, stored) -> {
              String found = FileContentClassifier.text(content);
              String text = FileContentClassifier.text(stored);
              String identified =
                  ident ? text.replace("$Id$", "$Id: " + commit.id(source) + " $") : text;
              return Stream.concat(
                      Stream.of(identified),
                      Stream.of(identified.replaceAll("\r?\n", "\r\n"))
                          .filter(_ ->
                              text.indexOf(0) < 0
                                  && (crlf || LineEndingDifferenceRule.isIndifferent(path))))
                  .flatMap(one ->
                      encoding.map(name -> encoded(one, name)).orElseGet(() -> Stream.of(one)))
                  .anyMatch(one ->
                      one.equals(found)
                          || (filled
                              && new GitExportSubstMatcher(commit.commit()).fills(one, found)));
            });
  }

  /// Git stores such a text as UTF-8. The machine chooses the order of bytes, unless the name does.
  private static Stream<String> encoded(String stored, String encoding) {
    String name = encoding.toUpperCase(Locale.ROOT);
    boolean anyOrder = name.matches("UTF-?(16|32)");
    String text =
        (anyOrder || name.endsWith("-BOM") ? "\uFEFF" : "")
            + new String(stored.getBytes(ISO_8859_1), UTF_8);
    return (anyOrder ? Stream.of(name + "LE", name + "BE") : Stream.of(name.replace("-BOM", "")))
        .flatMap(one ->
            Stream.ofNullable(Charset.forName(one.replaceFirst("^UTF(?=\\d)", "UTF-"), null)))
        .filter(Charset::canEncode)
        .map(charset -> FileContentClassifier.text(text.getBytes(charset)));
  }
}
