package org.asaman.proof.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.asaman.proof.tree.FileContentClassifier;
import org.jspecify.annotations.Nullable;

/// Compares a compiled gettext catalog (`.mo`) with its source (`.po`).
final class CompiledGettextCatalogRule implements HarmlessDifferenceRule {
  private static final int MAGIC = 0x950412de;
  private static final int HEADER = 28;
  private static final Pattern LINE =
      Pattern.compile("(?s)(msgctxt|msgid|msgid_plural|msgstr(?:\\[\\d+])?)?\\s*\"(.*)\"");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

  /// Compilers add or rewrite these header fields. A plural rule may hold only arithmetic.
  private static final Pattern FIELD =
      Pattern.compile(
          "(?di)(Project-Id-Version|Report-Msgid-Bugs-To|POT-Creation-Date|PO-Revision-Date|Last-Translator|Language|Language-Team|MIME-Version|Content-Transfer-Encoding|Generated-By):.{0,200}|Content-Type: text/plain; charset=utf-8|Plural-Forms: nplurals=\\d; plural=[n\\d ()<>=!&|?:%]+;?");

  /// A wheel that has the compiled catalog may leave out its source.
  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    String compiled = sides.isDropped(path) ? path.replaceFirst("\\.po$", ".mo") : path;
    return compiled.endsWith(".mo")
        && sides.foundIs(
            compiled,
            mo ->
                source(sides, compiled)
                    .flatMap(sides.project().files()::content)
                    .filter(po -> isCompiledFrom(mo, po))
                    .isPresent());
  }

  @Override
  public Optional<String> source(PublishedAndExpectedFileTrees sides, String path) {
    return sides.source(path.replaceFirst("\\.mo$", ".po"));
  }

  /// Whether the catalog has the source's translations and no other content. Fuzzy and untranslated
  /// messages may be left out.
  private static boolean isCompiledFrom(byte[] mo, byte[] po) {
    Map<String, String> compiled;
    try {
      compiled = compiled(mo);
    } catch (IndexOutOfBoundsException | IllegalArgumentException _) {
      return false;
    }
    String header = Objects.requireNonNullElse(compiled.remove(""), "");
    Set<String> fields = new HashSet<>();
    for (Message message : messages(po)) {
      String key = message.key.toString();
      if (key.isEmpty()) {
        String.join("", message.forms).lines().forEach(fields::add);
      } else if (!message.allows(compiled.remove(key))) {
        return false;
      }
    }
    return compiled.isEmpty()
        && header
            .lines()
            .allMatch(
                line -> line.isEmpty() || fields.contains(line) || FIELD.matcher(line).matches());
  }

  private static Map<String, String> compiled(byte[] mo) {
    ByteBuffer data = ByteBuffer.wrap(mo);
    if (data.getInt(0) != MAGIC) {
      data.order(ByteOrder.LITTLE_ENDIAN);
    }
    int count = data.getInt(8);
    int slots = data.getInt(20);
    require(
        data.getInt(0) == MAGIC
            && data.getInt(4) == 0
            && count >= 0
            && count <= mo.length / 16
            && data.getInt(12) == HEADER
            && data.getInt(16) == HEADER + 8 * count);
    int at = HEADER + 16 * count;
    for (int slot = 0; slot < slots; slot++, at += 4) {
      require(Integer.compareUnsigned(data.getInt(at), count) <= 0);
    }
    // The strings follow without gaps, so no byte is left over.
    List<String> strings = new ArrayList<>();
    for (int i = 0; i < 2 * count; i++) {
      int length = data.getInt(HEADER + 8 * i);
      require(data.getInt(HEADER + 8 * i + 4) == at && mo[at + length] == 0);
      strings.add(new String(mo, at, length, ISO_8859_1));
      at += length + 1;
    }
    Map<String, String> messages = new HashMap<>();
    for (int i = 0; i < count; i++) {
      messages.put(strings.get(i), strings.get(count + i));
    }
    require(at == mo.length && messages.size() == count);
    return messages;
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw new IllegalArgumentException("malformed catalog");
    }
  }

  private static List<Message> messages(byte[] po) {
    List<Message> messages = new ArrayList<>();
    Message message = new Message(false);
    StringBuilder target = message.key;
    boolean fuzzy = false;
    for (String line : FileContentClassifier.text(po).lines().map(String::strip).toList()) {
      fuzzy =
          !line.startsWith("#~ ") && (fuzzy || (line.startsWith("#,") && line.contains("fuzzy")));
      Matcher parts = LINE.matcher(line);
      if (!parts.matches()) {
        continue;
      }
      switch (Objects.requireNonNullElse(parts.group(1), "")) {
        case "" -> {}
        case "msgctxt", "msgid" -> {
          if (messages.isEmpty() || !message.forms.isEmpty()) {
            message = new Message(fuzzy);
            messages.add(message);
            target = message.key;
            fuzzy = false;
          } else {
            target.append('\4');
          }
        }
        case "msgid_plural" -> target.append('\0');
        default -> {
          target = new StringBuilder();
          message.forms.add(target);
        }
      }
      target.append(
          ESCAPE
              .matcher(parts.group(2))
              .replaceAll(escape -> {
                int known = "ntrabfv".indexOf(escape.group(1));
                return known < 0 ? "$1" : "\n\t\r\7\b\f\13".substring(known, known + 1);
              }));
    }
    return messages;
  }

  private static final class Message {
    final StringBuilder key = new StringBuilder();
    final List<StringBuilder> forms = new ArrayList<>();
    final boolean fuzzy;

    Message(boolean fuzzy) {
      this.fuzzy = fuzzy;
    }

    boolean allows(@Nullable String compiled) {
      if (compiled == null) {
        return fuzzy || forms.stream().anyMatch(StringBuilder::isEmpty);
      }
      // Babel fills an empty form with the original text.
      List<String> originals = List.of(key.substring(key.indexOf("\4") + 1).split("\0", -1));
      String[] found = compiled.split("\0", -1);
      return IntStream.range(0, found.length)
          .allMatch(i -> {
            String form = i < forms.size() ? forms.get(i).toString() : "";
            return found[i].equals(form) || (form.isEmpty() && originals.contains(found[i]));
          });
    }
  }
}
