package org.asaman.check.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.jspecify.annotations.Nullable;

/// Accepts a compiled gettext catalog (`.mo`) that contains only the translations in its source
/// file (`.po`).
final class AllowCompiledTranslationsRule implements HarmlessDifferenceRule {
  private static final int MO_MAGIC_NUMBER = 0x950412de;
  private static final int MO_HEADER_BYTES = 28;
  private static final Pattern PO_LINE_PATTERN =
      Pattern.compile("(?s)(msgctxt|msgid|msgid_plural|msgstr(?:\\[\\d+])?)?\\s*\"(.*)\"");
  private static final Pattern PLURAL_COUNT_PATTERN =
      Pattern.compile("(?i)^Plural-Forms:\\s*nplurals\\s*=\\s*(\\d{1,9})");
  private static final int DEFAULT_PLURAL_COUNT = 2;
  private static final Pattern ESCAPE_PATTERN = Pattern.compile("\\\\(.)");

  /// Matches the header fields that gettext compilers write to a `.mo` file. `Plural-Forms` is
  /// limited to arithmetic, because gettext evaluates that field at run time.
  private static final Pattern GENERATED_HEADER_FIELD_PATTERN =
      Pattern.compile(
          "(?di)(Project-Id-Version|Report-Msgid-Bugs-To|POT-Creation-Date|PO-Revision-Date|Last-Translator|Language|Language-Team|MIME-Version|Content-Transfer-Encoding|Generated-By):.{0,200}|Content-Type: text/plain; charset=utf-8|Plural-Forms: nplurals=\\d; plural=[n\\d ()<>=!&|?:%]+;?");

  /// Returns true if `path` is a `.mo` file compiled from the project's `.po` file, or a `.po` file
  /// that was published only in compiled form.
  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    String moPath = trees.isMissing(path) ? path.replaceFirst("\\.po$", ".mo") : path;
    byte[] moContent =
        moPath.endsWith(".mo") ? trees.published.readBytes(moPath).orElse(null) : null;
    return moContent != null
        && findSourcePath(trees, moPath)
            .flatMap(trees.project().files()::readBytes)
            .filter(poContent -> isCompiledFrom(moContent, poContent))
            .isPresent();
  }

  @Override
  public Optional<String> findSourcePath(PublishedAndExpectedFileTrees trees, String path) {
    return trees.findSourcePath(path.replaceFirst("\\.mo$", ".po"));
  }

  /// Returns true if the `.mo` file contains the translations in the `.po` file and nothing else.
  /// Fuzzy and untranslated messages may be omitted.
  private static boolean isCompiledFrom(byte[] moContent, byte[] poContent) {
    Map<String, String> compiledMessages;
    try {
      compiledMessages = parseMoFile(moContent);
    } catch (IndexOutOfBoundsException | IllegalArgumentException _) {
      return false;
    }
    String header = Objects.requireNonNullElse(compiledMessages.remove(""), "");
    List<PoMessage> messages = parsePoFile(poContent);
    Set<String> poHeaderFields = new LinkedHashSet<>();
    messages.stream()
        .filter(message -> message.key.isEmpty())
        .flatMap(message -> String.join("", message.translatedForms).lines())
        .forEach(poHeaderFields::add);
    // If the source declares no count, Babel uses that of the locale and writes it to the header.
    int pluralCount =
        Stream.concat(poHeaderFields.stream(), header.lines())
            .flatMap(field -> PLURAL_COUNT_PATTERN.matcher(field).results())
            .map(match -> Integer.parseInt(match.group(1)))
            .findFirst()
            .orElse(DEFAULT_PLURAL_COUNT);
    for (PoMessage message : messages) {
      String key = message.key.toString();
      if (!key.isEmpty()
          && !message.matchesCompiledTranslation(compiledMessages.remove(key), pluralCount)) {
        return false;
      }
    }
    return compiledMessages.isEmpty()
        && header
            .lines()
            .allMatch(line ->
                line.isEmpty()
                    || poHeaderFields.contains(line)
                    || GENERATED_HEADER_FIELD_PATTERN.matcher(line).matches());
  }

  private static Map<String, String> parseMoFile(byte[] moContent) {
    ByteBuffer buffer = ByteBuffer.wrap(moContent);
    if (buffer.getInt(0) != MO_MAGIC_NUMBER) {
      buffer.order(ByteOrder.LITTLE_ENDIAN);
    }
    int messageCount = buffer.getInt(8);
    int hashTableSize = buffer.getInt(20);
    requireWellFormed(
        buffer.getInt(0) == MO_MAGIC_NUMBER
            && buffer.getInt(4) == 0
            && messageCount >= 0
            && messageCount <= moContent.length / 16
            && buffer.getInt(12) == MO_HEADER_BYTES
            && buffer.getInt(16) == MO_HEADER_BYTES + 8 * messageCount);
    int offset = MO_HEADER_BYTES + 16 * messageCount;
    for (int slot = 0; slot < hashTableSize; slot++, offset += 4) {
      requireWellFormed(Integer.compareUnsigned(buffer.getInt(offset), messageCount) <= 0);
    }
    // Require the strings to be contiguous, so that the file cannot hide extra bytes between them.
    List<String> strings = new ArrayList<>();
    for (int i = 0; i < 2 * messageCount; i++) {
      int length = buffer.getInt(MO_HEADER_BYTES + 8 * i);
      requireWellFormed(
          buffer.getInt(MO_HEADER_BYTES + 8 * i + 4) == offset && moContent[offset + length] == 0);
      strings.add(new String(moContent, offset, length, ISO_8859_1));
      offset += length + 1;
    }
    Map<String, String> messages = new HashMap<>();
    for (int i = 0; i < messageCount; i++) {
      messages.put(strings.get(i), strings.get(messageCount + i));
    }
    requireWellFormed(offset == moContent.length && messages.size() == messageCount);
    return messages;
  }

  private static void requireWellFormed(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("malformed catalog");
    }
  }

  private static List<PoMessage> parsePoFile(byte[] poContent) {
    List<PoMessage> messages = new ArrayList<>();
    PoMessage message = new PoMessage(false);
    StringBuilder currentField = message.key;
    boolean isFuzzy = false;
    for (String line :
        FileContentClassifier.decodeLatin1(poContent).lines().map(String::strip).toList()) {
      isFuzzy =
          !line.startsWith("#~ ") && (isFuzzy || (line.startsWith("#,") && line.contains("fuzzy")));
      Matcher lineMatcher = PO_LINE_PATTERN.matcher(line);
      if (!lineMatcher.matches()) {
        continue;
      }
      switch (Objects.requireNonNullElse(lineMatcher.group(1), "")) {
        case "" -> {}
        case "msgctxt", "msgid" -> {
          if (messages.isEmpty() || !message.translatedForms.isEmpty()) {
            message = new PoMessage(isFuzzy);
            messages.add(message);
            currentField = message.key;
            isFuzzy = false;
          } else {
            currentField.append('\4');
          }
        }
        case "msgid_plural" -> currentField.append('\0');
        default -> {
          currentField = new StringBuilder();
          message.translatedForms.add(currentField);
        }
      }
      currentField.append(
          ESCAPE_PATTERN
              .matcher(lineMatcher.group(2))
              .replaceAll(escape -> {
                int escapeIndex = "ntrabfv".indexOf(escape.group(1));
                return escapeIndex < 0
                    ? "$1"
                    : "\n\t\r\7\b\f\13".substring(escapeIndex, escapeIndex + 1);
              }));
    }
    return messages;
  }

  private static final class PoMessage {
    final StringBuilder key = new StringBuilder();
    final List<StringBuilder> translatedForms = new ArrayList<>();
    final boolean isFuzzy;

    PoMessage(boolean isFuzzy) {
      this.isFuzzy = isFuzzy;
    }

    boolean matchesCompiledTranslation(@Nullable String compiledTranslation, int pluralCount) {
      if (compiledTranslation == null) {
        return isFuzzy || translatedForms.stream().anyMatch(StringBuilder::isEmpty);
      }
      // When a translation is empty, Babel's compiler substitutes the untranslated text.
      List<String> untranslatedForms =
          List.of(key.substring(key.indexOf("\4") + 1).split("\0", -1));
      String[] compiledForms = compiledTranslation.split("\0", -1);
      // msgfmt writes every form, and Babel drops only those beyond the catalog's plural count.
      if (compiledForms.length < Math.min(translatedForms.size(), pluralCount)) {
        return false;
      }
      return IntStream.range(0, compiledForms.length)
          .allMatch(i -> {
            String form = i < translatedForms.size() ? translatedForms.get(i).toString() : "";
            return compiledForms[i].equals(form)
                || (form.isEmpty() && untranslatedForms.contains(compiledForms[i]));
          });
    }
  }
}
