package org.asaman.proof.project;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonParser;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// The project's own code that a build runs, such as `setup.py` or a hook.
public final class ProjectBuildScripts {
  private static final int MOST_FILES = 200;
  private static final int MOST_SCRIPTS = 1000;
  private static final Pattern WORD = Pattern.compile("[\\w.-]+");

  private static final Pattern COMMENT = Pattern.compile("#\\[(=*+)\\[(?s:.*?)(?:]\\1]|\\z)|#.*");
  private static final Pattern WRITES =
      Pattern.compile(
          "write(_text|_bytes|lines)?|dump|copy(2|file|tree|_file|_tree)|move|rename|unlink|rmtree|touch|truncate|system|[pP]open|check_call|(shutil|subprocess|fileinput)\\.\\w+|os\\.(copy|remove|replace|run|call)");

  private final TrackingProjectFileReader folder;
  private final Set<String> files = new TreeSet<>();
  private final Set<String> words = new HashSet<>();
  private final Set<String> mentioned = new HashSet<>();
  private boolean writes;
  private final Set<String> literals = new HashSet<>();
  private final Set<String> imported = new HashSet<>();
  private final Set<String> plugIns = new TreeSet<>();
  private final Set<String> helpers = new TreeSet<>();
  private final Supplier<Set<String>> names = new Lazy<>(this::names);
  private final Deque<String> unread = new ArrayDeque<>();

  ProjectBuildScripts(TrackingProjectFileReader folder) {
    this.folder = folder;
  }

  void add(String path) {
    if (folder.has(path) && files.add(ArchiveMemberPaths.normal(path))) {
      unread.add(ArchiveMemberPaths.normal(path));
    }
  }

  /// Notes a further script, which one of the [#files] runs.
  void addHelper(String path) {
    helpers.add(path);
  }

  /// Notes a build hook that another package provides.
  void addPlugIn(String name) {
    plugIns.add(name);
  }

  /// The file or plug-in that may write files during a build. It is a hint for readers, and grants
  /// nothing.
  public Optional<String> hook() {
    return Stream.concat(
            files.stream()
                .filter(path ->
                    path.equals("setup.py")
                        ? mayWrite() || mentions("build_py")
                        : !path.endsWith(".toml")),
            plugIns.stream())
        .findFirst();
  }

  /// Notes a module that the build imports.
  void imports(String module) {
    words.add(ArchiveMemberPaths.topName(module));
    mentioned.add(ArchiveMemberPaths.topName(module));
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

  /// The same outside comments and docstrings, so this may grant something.
  public boolean mentions(String name) {
    read();
    return mentioned.contains(name);
  }

  /// Whether the code may change files before the backend copies them.
  public boolean mayWrite() {
    read();
    return writes;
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
            WORD.matcher(withoutComments(folder.tree.text(ArchiveMemberPaths.normal(path))))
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
                script -> read(script, files.contains(path)),
                () -> {
                  note(text, words);
                  note(withoutComments(text), mentioned);
                });
      }
    }
    unread.clear();
  }

  private static String withoutComments(String script) {
    return COMMENT.matcher(script).replaceAll("");
  }

  private void read(PythonAstNode script, boolean isEntry) {
    Set<PythonAstNode> statements = Collections.newSetFromMap(new IdentityHashMap<>());
    for (PythonAstNode node : script.walk()) {
      if (node.kind() == PythonAstNode.Kind.BLOCK) {
        statements.addAll(node.children());
      }
      writes |= node.kind() == PythonAstNode.Kind.CALL && isWriting(node);
      note(node, isEntry, statements.contains(node));
    }
  }

  private static boolean isWriting(PythonAstNode call) {
    PythonAstNode function = call.child(0);
    // A plain name may be imported from a module such as `os`.
    String owner =
        function.kind() == PythonAstNode.Kind.ATTRIBUTE ? function.child(0).text() : "os";
    // That of a string takes two arguments, that of a path one.
    if (function.text().equals("replace") && call.children().size() == 2) {
      return true;
    }
    if (function.text().equals("open")) {
      return call.children().stream()
          .skip(1)
          .map(argument ->
              argument.kind() == PythonAstNode.Kind.KEYWORD ? argument.child(0) : argument)
          .anyMatch(mode ->
              mode.kind() == PythonAstNode.Kind.STRING
                  && mode.text().matches("[rbt]*[wax+][bt+]*"));
    }
    return !owner.matches("std(out|err)")
        && (WRITES.matcher(function.text()).matches()
            || WRITES.matcher(owner + "." + function.text()).matches());
  }

  private void note(PythonAstNode node, boolean isEntry, boolean isStatement) {
    if (node.kind() == PythonAstNode.Kind.STRING || node.kind() == PythonAstNode.Kind.F_STRING) {
      String text = node.text().replaceAll("https?://\\S+", "");
      note(text, words);
      if (!isStatement) {
        literals.add(node.text());
        note(text, mentioned);
      }
    } else if (node.kind() == PythonAstNode.Kind.IMPORT && isEntry) {
      String module = node.child(0).text().replace('.', '/');
      imports(module);
      imported.add(module);
      Stream.of(module, ArchiveMemberPaths.normal(ArchiveMemberPaths.folder(module)))
          .flatMap(path -> Stream.of(path + ".py", path + "/__init__.py"))
          .filter(folder::has)
          .forEach(unread::add);
    }
  }

  private static void note(String text, Set<String> words) {
    WORD.matcher(text).results().forEach(word -> words.add(word.group()));
  }
}
