package org.asaman.formats.toml;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.SpellingSuggester;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.snapshot.FileSnapshot;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseError;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlPosition;
import org.tomlj.TomlTable;
import org.tomlj.TomlVersion;
import org.tomlj.internal.TomlParser;
import org.tomlj.internal.antlr.v4.runtime.BailErrorStrategy;
import org.tomlj.internal.antlr.v4.runtime.CommonTokenStream;
import org.tomlj.internal.antlr.v4.runtime.RecognitionException;
import org.tomlj.internal.antlr.v4.runtime.Token;
import org.tomlj.internal.antlr.v4.runtime.misc.Interval;
import org.tomlj.internal.antlr.v4.runtime.misc.ParseCancellationException;

/// A table of a TOML 1.1 file, read by what each key must hold.
///
/// What does not fit is refused with file, line and column. Keys are single names, never paths.
public final class TomlTableReader {
  /// The size of the largest lock. Parsing needs about 50 times as much memory.
  public static final long LOCK_LIMIT = 16L << 20;

  private static final TomlTable EMPTY = Toml.parse("");
  private static final TomlPosition START = TomlPosition.positionAt(1, 1);
  private static final Pattern PLACE = Pattern.compile("(?<= at line )\\d{1,9}(?=, column )");

  /// tomlj recovers quickly from any errors in a text of fewer characters.
  private static final int SHORT = 8000;

  private final String file;
  private final TomlCommentCollapser source;
  private final TomlTable table;
  private final TomlPosition position;

  private TomlTableReader(String file, TomlCommentCollapser source, TomlTable table, TomlPosition position) {
    this.file = file;
    this.source = source;
    this.table = table;
    this.position = position;
  }

  /// The root table of a file of at most `limit` bytes.
  ///
  /// @param hint what to do if it cannot be read
  public static TomlTableReader read(Path file, long limit, String hint) {
    String text = text(file, limit, hint);
    TomlTableReader root = FileSnapshot.parseCached(file, TomlTableReader.class, () -> parse(file.toString(), text, hint));
    return new TomlTableReader(file.toString(), root.source, root.table, root.position);
  }

  /// The text of such a file.
  public static String text(Path file, long limit, String hint) {
    try {
      if (!Files.isRegularFile(file)) {
        throw AsamanException.badFile(
            file, Files.exists(file) ? "is not a file" : "not found", hint);
      }
      if (Files.size(file) > limit) {
        throw AsamanException.badFile(file, "is larger than " + (limit >> 20) + " MiB", hint);
      }
      return UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(FileSnapshot.read(file, (int) limit)))
          .toString();
    } catch (CharacterCodingException _) {
      throw AsamanException.badFile(file, "is not UTF-8", hint);
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be read", e, hint);
    }
  }

  /// The same without a hint.
  public static TomlTableReader readSettings(Path file, long limit) {
    return read(file, limit, "");
  }

  /// The root table of a text that is shown as `file`.
  public static TomlTableReader parse(String file, String text, String hint) {
    return parse(file, text, hint, TomlTableReader::upToSyntaxError);
  }

  /// The same for a lock of the user's project. It takes less time if the text is valid, and can
  /// take much longer if it is not.
  public static TomlTableReader parseLock(String file, String text, String hint) {
    return parse(file, text, hint, UnaryOperator.identity());
  }

  private static TomlTableReader parse(String file, String text, String hint, UnaryOperator<String> cutter) {
    TomlCommentCollapser source = TomlCommentCollapser.forReading(text);
    TomlParseResult result;
    try {
      result = Toml.parse(cutter.apply(source.text()), TomlVersion.V1_1_0);
    } catch (RuntimeException e) {
      // tomlj 2.2 fails on `[{ a = 1,]` before another table.
      throw AsamanException.badFile(file, "is not TOML: a bracket or brace is not closed", hint);
    }
    TomlTableReader root = new TomlTableReader(file, source, result, START);
    if (result.hasErrors()) {
      TomlParseError error = result.errors().getFirst();
      String what = String.valueOf(error.getMessage()).replaceAll("\\s+", " ");
      throw root.refuse(error.position(), root.withOriginalLines(what), hint);
    }
    return root;
  }

  /// Cuts a text soon after its first syntax error, because tomlj needs quadratic time to recover.
  /// What is left still holds that error.
  private static String upToSyntaxError(String text) {
    if (text.length() < SHORT) {
      return text;
    }
    TomlParser parser = new TomlParser(new CommonTokenStream(TomlCommentCollapser.lexer(text)));
    parser.removeErrorListeners();
    parser.setErrorHandler(new BailErrorStrategy());
    try {
      parser.toml();
      return text;
    } catch (ParseCancellationException e) {
      Token token =
          ((RecognitionException) Objects.requireNonNull(e.getCause())).getOffendingToken();
      return token.getInputStream().getText(Interval.of(0, token.getStopIndex() + 1000));
    }
  }

  private String withOriginalLines(String message) {
    return PLACE
        .matcher(message)
        .replaceAll(line -> Integer.toString(source.originalLine(Integer.parseInt(line.group()))));
  }

  /// The same for a text that may be damaged. It lacks what cannot be parsed.
  public static TomlTableReader parseWhatItCan(String file, String text) {
    TomlCommentCollapser source = TomlCommentCollapser.forReading(text);
    try {
      return new TomlTableReader(file, source, Toml.parse(source.text(), TomlVersion.V1_1_0), START);
    } catch (RuntimeException _) {
      return parse(file, "", "");
    }
  }

  public String file() {
    return file;
  }

  public int line() {
    return source.originalLine(position.line());
  }

  /// Its keys, in the order of the file.
  public List<String> keys() {
    return table.keySet().stream()
        .sorted(
            Comparator.comparingInt((String key) -> positionOf(key).line())
                .thenComparingInt(key -> positionOf(key).column()))
        .toList();
  }

  /// The text of a file that holds these of its keys, and no others.
  ///
  /// @param without keys that are left out wherever they stand below
  public String textOf(Set<String> wanted, Set<String> without) {
    return textOf(
        (path, _) -> wanted.contains(path.getFirst()) && !without.contains(path.getLast()));
  }

  /// The text of a file that holds what is wanted of this one.
  ///
  /// @param wanted decides on each key, by the keys that lead to it and the table that it stands in
  public String textOf(BiPredicate<List<String>, TomlTableReader> wanted) {
    return source.unfold(Toml.toToml(plain(List.of(), wanted)));
  }

  private Map<String, Object> plain(List<String> above, BiPredicate<List<String>, TomlTableReader> wanted) {
    Map<String, Object> values = new TreeMap<>();
    table
        .toMap()
        .forEach((key, value) -> {
          List<String> path = Stream.concat(above.stream(), Stream.of(key)).toList();
          if (wanted.test(path, this)) {
            values.put(key, isTable(key) ? table(key).plain(path, wanted) : value);
          }
        });
    return values;
  }

  /// Its values as sorted maps, lists and plain objects.
  public Map<String, Object> values() {
    return values(table);
  }

  private static Map<String, Object> values(TomlTable table) {
    Map<String, Object> values = new TreeMap<>();
    table.entrySet().forEach(entry -> values.put(entry.getKey(), plain(entry.getValue())));
    return values;
  }

  private static Object plain(Object value) {
    return switch (value) {
      case TomlTable inner -> values(inner);
      case TomlArray array -> array.toList().stream().map(TomlTableReader::plain).toList();
      default -> value;
    };
  }

  /// Every value that is no table, by the keys that lead to it. Equal data gives equal maps.
  public Map<List<String>, Object> leaves() {
    return leaves(table);
  }

  private static Map<List<String>, Object> leaves(TomlTable table) {
    // A hash map would need quadratic time for keys that were chosen to have equal hashes.
    Map<List<String>, Object> values =
        new TreeMap<>((left, right) ->
            Arrays.compare(left.toArray(String[]::new), right.toArray(String[]::new)));
    addLeaves(table, List.of(), values);
    return values;
  }

  private static void addLeaves(
      TomlTable table, List<String> above, Map<List<String>, Object> values) {
    for (String key : table.keySet()) {
      List<String> path = Stream.concat(above.stream(), Stream.of(key)).toList();
      Object value = Objects.requireNonNull(table.get(List.of(key)));
      if (value instanceof TomlTable inner && !inner.isEmpty()) {
        addLeaves(inner, path, values);
      } else {
        values.put(path, comparable(value));
      }
    }
  }

  private static Object comparable(Object value) {
    return switch (value) {
      case TomlTable inner -> leaves(inner);
      case TomlArray array -> array.toList().stream().map(TomlTableReader::comparable).toList();
      default -> value;
    };
  }

  public boolean has(String key) {
    return table.contains(List.of(key));
  }

  /// Refuses the first key that is none of these.
  ///
  /// @param known with spaces between them
  /// @param hint if empty, the keys are named
  public void allowOnly(String known, String hint) {
    List<String> keys = Stream.of(known.split(" ")).sorted().toList();
    for (String key : table.keySet()) {
      if (!keys.contains(key)) {
        String instead =
            SpellingSuggester.to(key, keys)
                .map(nearest -> "use '" + nearest + "'")
                .orElse(hint.isEmpty() ? "known are " + String.join(", ", keys) : hint);
        throw refuse(key, "unknown key '" + key + "'", instead);
      }
    }
  }

  /// The problem that a key's value is, or the table's where it has no such key.
  public AsamanException refuse(String key, String what, String hint) {
    return refuse(positionOf(key), what, hint);
  }

  private AsamanException refuse(TomlPosition at, String what, String hint) {
    int line = source.originalLine(at.line());
    return new AsamanException(new Problem.BadPlace(file, line, at.column(), what, hint));
  }

  public String text(String key) {
    return required(key, textIfAny(key));
  }

  public Optional<String> textIfAny(String key) {
    return value(key, String.class, "a string");
  }

  /// A text as what `parser` makes of it; its IllegalArgumentException is worded with the place.
  public <T> T parsed(String key, Function<String, T> parser) {
    return parse(key, text(key), parser);
  }

  public <T> Optional<T> parsedIfAny(String key, Function<String, T> parser) {
    return textIfAny(key).map(text -> parse(key, text, parser));
  }

  /// The same for a text that stands at the key.
  public <T> T parse(String key, String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw refuse(key, "'" + key + "': " + e.getMessage(), "");
    }
  }

  /// An http or https address of a host.
  public URI address(String key) {
    return parsed(
        key,
        text -> {
          URI uri = URI.create(text);
          String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
          if (!scheme.matches("https?") || uri.getHost() == null || uri.getPath() == null) {
            throw new IllegalArgumentException("'" + text + "' is not an http or https address");
          }
          return uri;
        });
  }

  public boolean isTrue(String key) {
    return value(key, Boolean.class, "true or false").orElse(false);
  }

  public OptionalLong numberIfAny(String key) {
    return value(key, Long.class, "a number").stream().mapToLong(Long::longValue).findFirst();
  }

  /// A date and time with its offset; a date alone is its beginning in UTC.
  public Optional<Instant> instantIfAny(String key) {
    return switch (table.get(List.of(key))) {
      case null -> Optional.empty();
      case OffsetDateTime time -> Optional.of(time.toInstant());
      case LocalDate date -> Optional.of(date.atStartOfDay(ZoneOffset.UTC).toInstant());
      default -> throw wrong(key, "a date and time such as 2024-01-31T12:00:00Z");
    };
  }

  /// The hashes of a file, as PEP 751 has them: `hashes = { sha256 = "…" }`.
  public List<Hash> hashes() {
    TomlTableReader hashes = table("hashes");
    return hashes.keys().stream()
        .map(key -> hashes.parsed(key, hex -> new Hash(key, hex)))
        .sorted()
        .toList();
  }

  /// The strings of an array; none where there is no such key.
  public List<String> texts(String key) {
    return elements(key, String.class, "strings", (text, _) -> text);
  }

  public List<Long> numbers(String key) {
    return elements(key, Long.class, "numbers", (number, _) -> number);
  }

  public <T> List<T> parsedAll(String key, Function<String, T> parser) {
    return texts(key).stream().map(text -> parse(key, text, parser)).toList();
  }

  public boolean isText(String key) {
    return table.get(List.of(key)) instanceof String;
  }

  public boolean isBoolean(String key) {
    return table.get(List.of(key)) instanceof Boolean;
  }

  public boolean isTable(String key) {
    return table.get(List.of(key)) instanceof TomlTable;
  }

  /// Whether a key holds an array that starts with a table.
  public boolean holdsTables(String key) {
    return table.get(List.of(key)) instanceof TomlArray array
        && !array.isEmpty()
        && array.get(0) instanceof TomlTable;
  }

  public TomlTableReader table(String key) {
    return required(key, tableIfAny(key));
  }

  public Optional<TomlTableReader> tableIfAny(String key) {
    return value(key, TomlTable.class, "a table")
        .map(found -> new TomlTableReader(file, source, found, positionOf(key)));
  }

  /// A table that is empty where there is no such key.
  public TomlTableReader tableOrEmpty(String key) {
    return tableIfAny(key).orElseGet(() -> new TomlTableReader(file, source, EMPTY, START));
  }

  /// The table that several keys lead to, such as `tool.hatch`; empty where there is none.
  public TomlTableReader at(String keys) {
    TomlTableReader inner = this;
    for (String key : keys.split("\\.")) {
      inner = inner.tableOrEmpty(key);
    }
    return inner;
  }

  /// The strings of this table by key, in the order of the file.
  public Map<String, String> pairs() {
    Map<String, String> pairs = new LinkedHashMap<>();
    keys().forEach(key -> pairs.put(key, text(key)));
    return pairs;
  }

  /// The tables of an array; none where there is no such key.
  public List<TomlTableReader> tables(String key) {
    return elements(
        key, TomlTable.class, "tables", (element, at) -> new TomlTableReader(file, source, element, at));
  }

  /// An array that mixes strings and tables.
  public <T> List<T> textsAndTables(
      String key, Function<String, T> ofText, Function<TomlTableReader, T> ofTable) {
    return elements(
        key,
        Object.class,
        "strings and tables",
        (element, at) ->
            switch (element) {
              case String text -> ofText.apply(text);
              case TomlTable inner -> ofTable.apply(new TomlTableReader(file, source, inner, at));
              default -> throw wrong(key, "an array of strings and tables");
            });
  }

  /// The tables in an array of arrays.
  public List<List<TomlTableReader>> tableLists(String key) {
    return elements(
        key,
        TomlArray.class,
        "arrays",
        (array, at) ->
            array.toList().stream()
                .filter(TomlTable.class::isInstance)
                .map(element -> new TomlTableReader(file, source, (TomlTable) element, at))
                .toList());
  }

  /// A key that holds one string or an array of them.
  public List<String> textOrTexts(String key) {
    return table.get(List.of(key)) instanceof String text ? List.of(text) : texts(key);
  }

  private <T, R> List<R> elements(
      String key, Class<T> type, String what, BiFunction<T, TomlPosition, R> reader) {
    List<R> elements = new ArrayList<>();
    value(key, TomlArray.class, "an array of " + what)
        .ifPresent(array -> {
          for (int i = 0; i < array.size(); i++) {
            TomlPosition at = Objects.requireNonNullElse(array.inputPositionOf(i), position);
            if (!type.isInstance(array.get(i))) {
              throw refuse(at, "'" + key + "' must hold " + what, "");
            }
            elements.add(reader.apply(type.cast(array.get(i)), at));
          }
        });
    return elements;
  }

  private <T> Optional<T> value(String key, Class<T> type, String what) {
    Object value = table.get(List.of(key));
    if (value == null) {
      return Optional.empty();
    }
    if (!type.isInstance(value)) {
      throw wrong(key, what);
    }
    return Optional.of(type.cast(value));
  }

  private AsamanException wrong(String key, String what) {
    return refuse(key, "'" + key + "' must be " + what, "");
  }

  private <T> T required(String key, Optional<T> value) {
    return value.orElseThrow(() -> refuse(key, "has no '" + key + "'", ""));
  }

  /// Where a key stands, or the table where that is not known.
  private TomlPosition positionOf(String key) {
    return Objects.requireNonNullElse(table.inputPositionOf(List.of(key)), position);
  }
}
