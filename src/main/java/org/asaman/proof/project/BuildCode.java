package org.asaman.proof.project;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.Lazy;
import org.asaman.formats.python.Node;
import org.asaman.formats.python.PythonParser;
import org.asaman.proof.tree.FilePaths;

/// The project's own code that a build runs, such as `setup.py` or a hook.
public final class BuildCode {
  private static final int MOST_FILES = 200;
  private static final int MOST_SCRIPTS = 1000;
  private static final Pattern WORD = Pattern.compile("[\\w.-]+");

  private final ProjectFolder folder;
  private final Set<String> files = new TreeSet<>();
  private final Set<String> words = new HashSet<>();
  private final Set<String> literals = new HashSet<>();
  private final Set<String> imported = new HashSet<>();
  private final Set<String> helpers = new TreeSet<>();
  private final Supplier<Set<String>> names = new Lazy<>(this::names);
  private final Deque<String> unread = new ArrayDeque<>();

  BuildCode(ProjectFolder folder) {
    this.folder = folder;
  }

  void add(String path) {
    if (folder.has(path) && files.add(FilePaths.normal(path))) {
      unread.add(FilePaths.normal(path));
    }
  }

  /// Notes a further script, which one of the [#files] runs.
  void addHelper(String path) {
    helpers.add(path);
  }

  /// Notes a module that the build imports.
  void imports(String module) {
    words.add(FilePaths.topName(module));
  }

  /// The files that a build starts with.
  public Set<String> files() {
    return Collections.unmodifiableSet(files);
  }

  /// Whether the code, or a helper that it imports, may name a file or folder. This can only
  /// refuse.
  public boolean mayUse(String name) {
    read();
    return words.contains(name);
  }

  /// Whether the code has exactly this string.
  public boolean hasLiteral(String text) {
    read();
    return literals.contains(text);
  }

  /// Whether a string or an import of the code has a file or folder of this name in its path.
  public boolean names(String name) {
    return names.get().contains(name);
  }

  private Set<String> names() {
    read();
    Set<String> texts = new HashSet<>(literals);
    texts.addAll(imported);
    Stream.of(
            files.stream(),
            helpers.stream(),
            literals.stream().filter(text -> text.endsWith(".json") && folder.has(text)))
        .flatMap(Function.identity())
        .filter(path -> !path.endsWith(".py"))
        .limit(MOST_SCRIPTS)
        .forEach(path ->
            WORD.matcher(folder.tree.text(FilePaths.normal(path)).replaceAll("#.*", ""))
                .results()
                .forEach(word -> texts.add(word.group())));
    return texts.stream().flatMap(text -> Stream.of(text.split("/"))).collect(Collectors.toSet());
  }

  private void read() {
    Set<String> seen = new HashSet<>();
    while (!unread.isEmpty() && seen.size() < MOST_FILES) {
      String path = unread.pop();
      if (seen.add(path)) {
        String text = folder.tree.text(path);
        PythonParser.parse(path.endsWith(".py") ? text : "(")
            .ifPresentOrElse(
                script -> script.all().forEach(node -> note(node, files.contains(path))),
                () -> note(text));
      }
    }
    unread.clear();
  }

  private void note(Node node, boolean isEntry) {
    if (node.kind() == Node.Kind.STRING || node.kind() == Node.Kind.FORMAT) {
      literals.add(node.text());
      note(node.text().replaceAll("https?://\\S+", ""));
    } else if (node.kind() == Node.Kind.IMPORT && isEntry) {
      String module = node.part(0).text().replace('.', '/');
      imports(module);
      imported.add(module);
      Stream.of(module, FilePaths.normal(FilePaths.folder(module)))
          .flatMap(path -> Stream.of(path + ".py", path + "/__init__.py"))
          .filter(folder::has)
          .forEach(unread::add);
    }
  }

  private void note(String text) {
    WORD.matcher(text).results().forEach(word -> words.add(word.group()));
  }
}
