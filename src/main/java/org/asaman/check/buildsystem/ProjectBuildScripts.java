package org.asaman.check.buildsystem;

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
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonParser;
import org.asaman.host.concurrent.Lazy;

/// Scans a project's build scripts, such as `setup.py`, to find out which files they mention and
/// whether they write files.
public final class ProjectBuildScripts {
  private static final int MAX_SCANNED_FILES = 200;
  private static final int MAX_NON_PYTHON_SCRIPTS = 1000;
  private static final Pattern WORD_PATTERN = Pattern.compile("[\\w.-]+");

  private static final Pattern COMMENT_PATTERN =
      Pattern.compile("#\\[(=*+)\\[(?s:.*?)(?:]\\1]|\\z)|#.*");
  private static final Pattern FILE_WRITING_CALL_PATTERN =
      Pattern.compile(
          "write(_text|_bytes|lines)?|dump|copy(2|file|tree|_file|_tree)|move|rename|unlink|rmtree|touch|truncate|system|[pP]open|check_call|(shutil|subprocess|fileinput)\\.\\w+|os\\.(copy|remove|replace|run|call)");

  private final ProjectFileReader projectFiles;
  private final Set<String> entryScripts = new TreeSet<>();
  private final Set<String> wordsIncludingComments = new HashSet<>();
  private final Set<String> wordsInCode = new HashSet<>();
  private boolean hasFileWritingCall;
  private final Set<String> stringLiterals = new HashSet<>();
  private final Set<String> importedModulePaths = new HashSet<>();
  private final Set<String> plugins = new TreeSet<>();
  private final Set<String> helperScripts = new TreeSet<>();
  private final Supplier<Set<String>> referencedPathSegments =
      new Lazy<>(this::collectPathSegments);
  private final Deque<String> pendingScripts = new ArrayDeque<>();

  ProjectBuildScripts(ProjectFileReader projectFiles) {
    this.projectFiles = projectFiles;
  }

  void addEntryScript(String path) {
    if (projectFiles.hasFile(path) && entryScripts.add(ArchiveMemberPaths.normalize(path))) {
      pendingScripts.add(ArchiveMemberPaths.normalize(path));
    }
  }

  /// Whether an entry script imports a module of the project, whose own imports are not scanned.
  public boolean importsProjectCode() {
    scanPendingScripts();
    return importedModulePaths.stream()
        .map(ArchiveMemberPaths::topLevelName)
        .flatMap(name -> Stream.of(name, "src/" + name))
        .flatMap(path -> Stream.of(path + ".py", path + "/__init__.py"))
        .anyMatch(projectFiles::hasFile);
  }

  /// Registers a script that the build runs indirectly, such as a nested `meson.build`.
  void addHelperScript(String path) {
    helperScripts.add(path);
  }

  /// Registers a build hook that a third-party plugin provides.
  void addPlugin(String name) {
    plugins.add(name);
  }

  /// Returns the name of a build hook (a script such as `hatch_build.py`, or a plugin) that may
  /// write files. The name is only a hint for the user, and must not be used to allow a file.
  public Optional<String> findFileWritingHook() {
    return Stream.concat(
            entryScripts.stream()
                .filter(path ->
                    path.equals("setup.py")
                        ? mayWriteFiles() || mentionsInCode("build_py")
                        : !path.endsWith(".toml")),
            plugins.stream())
        .findFirst();
  }

  /// Registers a module that the build imports.
  void addImportedModule(String module) {
    wordsIncludingComments.add(ArchiveMemberPaths.topLevelName(module));
    wordsInCode.add(ArchiveMemberPaths.topLevelName(module));
  }

  /// Returns the paths of the scripts that the build backend runs directly.
  public Set<String> entryScripts() {
    return Collections.unmodifiableSet(entryScripts);
  }

  /// Returns true if the build scripts mention the file or directory name, even if only in a
  /// docstring.
  public boolean mentionsInCodeOrDocs(String name) {
    // A mention does not prove that the build uses the file, because anyone can add a name to a
    // comment. Callers may use this result to reject a file, but must use `mentionsInCode` to allow
    // one.
    scanPendingScripts();
    return wordsIncludingComments.contains(name);
  }

  /// Returns true if the word, such as `mypyc`, appears in a build script outside comments and
  /// docstrings.
  public boolean mentionsInCode(String word) {
    scanPendingScripts();
    return wordsInCode.contains(word);
  }

  /// Returns true if the build scripts may modify files before the backend copies the files into
  /// the wheel.
  public boolean mayWriteFiles() {
    scanPendingScripts();
    return hasFileWritingCall;
  }

  /// Returns true if a build script contains a string literal equal to `text`.
  public boolean hasStringLiteral(String text) {
    scanPendingScripts();
    return stringLiterals.contains(text);
  }

  /// Returns true if a string or import in the build scripts has `name` as a path segment, such as
  /// `data` in `"src/data/x.txt"`.
  public boolean referencesPathSegment(String name) {
    return referencedPathSegments.get().contains(name);
  }

  private Set<String> collectPathSegments() {
    scanPendingScripts();
    Set<String> candidatePaths = new HashSet<>(stringLiterals);
    candidatePaths.addAll(importedModulePaths);
    Stream.of(
            entryScripts.stream(),
            helperScripts.stream(),
            stringLiterals.stream()
                .filter(text -> text.endsWith(".json") && projectFiles.hasFile(text)))
        .flatMap(Function.identity())
        .filter(path -> !path.endsWith(".py"))
        .limit(MAX_NON_PYTHON_SCRIPTS)
        .map(path -> projectFiles.tree.readText(ArchiveMemberPaths.normalize(path)))
        .forEach(script -> collectWords(stripComments(script), candidatePaths));
    return candidatePaths.stream()
        .flatMap(text -> Stream.of(text.split("/")))
        .collect(Collectors.toSet());
  }

  private void scanPendingScripts() {
    Set<String> scannedPaths = new HashSet<>();
    while (!pendingScripts.isEmpty() && scannedPaths.size() < MAX_SCANNED_FILES) {
      String path = pendingScripts.pop();
      if (scannedPaths.add(path)) {
        String text = projectFiles.tree.readText(path);
        PythonParser.parse(path.endsWith(".py") ? text : "(")
            .ifPresentOrElse(
                script -> scanPythonScript(script, entryScripts.contains(path)),
                () -> {
                  collectWords(text, wordsIncludingComments);
                  collectWords(stripComments(text), wordsInCode);
                });
      }
    }
    pendingScripts.clear();
  }

  private static String stripComments(String script) {
    return COMMENT_PATTERN.matcher(script).replaceAll("");
  }

  private void scanPythonScript(PythonAstNode script, boolean isEntryScript) {
    Set<PythonAstNode> statements = Collections.newSetFromMap(new IdentityHashMap<>());
    for (PythonAstNode node : script.walk()) {
      if (node.kind() == PythonAstNode.Kind.BLOCK) {
        statements.addAll(node.children());
      }
      hasFileWritingCall |= node.kind() == PythonAstNode.Kind.CALL && isFileWritingCall(node);
      scanStringOrImport(node, isEntryScript, statements.contains(node));
    }
  }

  private static boolean isFileWritingCall(PythonAstNode call) {
    PythonAstNode function = call.child(0);
    // Treat an unqualified call such as `remove(...)` as if the function were imported from `os`.
    String receiverName =
        function.kind() == PythonAstNode.Kind.ATTRIBUTE ? function.child(0).text() : "os";
    // A `replace` call with one argument is `Path.replace`, which moves a file. `str.replace` takes
    // two arguments.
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
    return !receiverName.matches("std(out|err)")
        && (FILE_WRITING_CALL_PATTERN.matcher(function.text()).matches()
            || FILE_WRITING_CALL_PATTERN.matcher(receiverName + "." + function.text()).matches());
  }

  private void scanStringOrImport(PythonAstNode node, boolean isEntryScript, boolean isStatement) {
    if (node.kind() == PythonAstNode.Kind.STRING || node.kind() == PythonAstNode.Kind.F_STRING) {
      String text = node.text().replaceAll("https?://\\S+", "");
      collectWords(text, wordsIncludingComments);
      if (!isStatement) {
        stringLiterals.add(node.text());
        collectWords(text, wordsInCode);
      }
    } else if (node.kind() == PythonAstNode.Kind.IMPORT && isEntryScript) {
      String module = node.child(0).text().replace('.', '/');
      addImportedModule(module);
      importedModulePaths.add(module);
      Stream.of(module, ArchiveMemberPaths.normalize(ArchiveMemberPaths.parentDirectory(module)))
          .flatMap(path -> Stream.of(path + ".py", path + "/__init__.py"))
          .filter(projectFiles::hasFile)
          .forEach(pendingScripts::add);
    }
  }

  private static void collectWords(String text, Set<String> words) {
    WORD_PATTERN.matcher(text).results().forEach(word -> words.add(word.group()));
  }
}
