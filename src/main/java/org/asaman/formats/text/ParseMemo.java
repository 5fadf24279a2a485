package org.asaman.formats.text;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// Remembers the results of a parser, because a project's files repeat the same versions and file
/// names many times. The results must be immutable.
public final class ParseMemo<T> {
  private static final int MAX_ENTRIES = 4096;
  private static final int MAX_TEXT_LENGTH = 200;

  private final Map<String, T> results = new ConcurrentHashMap<>();
  private final Function<String, T> parser;

  public ParseMemo(Function<String, T> parser) {
    this.parser = parser;
  }

  public T parse(String text) {
    if (results.size() > MAX_ENTRIES) {
      results.clear();
    }
    return text.length() > MAX_TEXT_LENGTH
        ? parser.apply(text)
        : results.computeIfAbsent(text, parser);
  }
}
