package org.asaman.proof.project;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.python.PythonToken;
import org.asaman.formats.python.PythonTokenizer;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// meson-python installs what `meson.build` says: the plan is open. Only the plain lists of
/// `install_sources` are read.
final class MesonBackendSimulator implements BuildBackendSimulator {
  private static final Set<String> COMPILING =
      Set.of(
          "extension_module",
          "executable",
          "library",
          "shared_library",
          "shared_module",
          "static_library",
          "subproject");
  private static final String SCRIPT = "meson.build";
  private static final int MOST_ARGUMENTS = 5000;

  @Override
  public DeclaredProjectMetadata read(BuildSimulationContext build) {
    PredictedWheelContents plan = build.plan();
    plan.open();
    build.code().add(SCRIPT);
    ConventionalPackageLayout.install(build);
    Map<String, PredictedWheelContents.Entry> usual = new TreeMap<>(plan.files());
    plan.remove((_, _) -> true);
    build
        .folder()
        .tree
        .prefetch(
            build.folder().tree.paths().stream()
                .filter(path -> ArchiveMemberPaths.name(path).equals(SCRIPT))
                .toList());
    Set<String> listed = new HashSet<>();
    Set<String> seen = new HashSet<>();
    Deque<Script> scripts = new ArrayDeque<>(List.of(new Script(SCRIPT, false)));
    while (!scripts.isEmpty()) {
      Script script = scripts.pop();
      if (!build.folder().has(script.path()) || !seen.add(script.path())) {
        continue;
      }
      build.code().addHelper(script.path());
      try {
        scripts.addAll(read(build, script, usual, listed));
      } catch (IllegalArgumentException _) {
        plan.compiled.assumeFromSources(build.folder());
        scripts.addAll(script.anyInner(build));
      }
    }
    // A folder without a script of its own is installed whole, or not at all.
    usual.forEach((path, entry) -> {
      if (!listed.contains(entry.source())) {
        boolean chosen = build.folder().has(ArchiveMemberPaths.folder(entry.source()) + SCRIPT);
        plan.install(
            path,
            entry.source(),
            chosen || entry.need() == PredictedWheelContents.Need.OPTIONAL
                ? PredictedWheelContents.Need.OPTIONAL
                : PredictedWheelContents.Need.WITH_FOLDER);
      }
    });
    CompiledPythonModuleFinder.byFiles(build);
    return DeclaredProjectMetadata.of(build.pyproject(), DeclaredProjectMetadata.UNKNOWN);
  }

  /// @param conditional whether a build may skip it
  private record Script(String path, boolean conditional) {
    List<Script> anyInner(BuildSimulationContext build) {
      return build.folder().children(ArchiveMemberPaths.folder(path)).stream()
          .map(folder -> new Script(folder + "/" + SCRIPT, conditional))
          .toList();
    }
  }

  /// The folder that a call installs to, if it is a plain string.
  private static Optional<String> place(List<PythonToken> call) {
    int at = call.indexOf(new PythonToken(PythonToken.Kind.NAME, "subdir"));
    return at >= 0
            && at + 3 < call.size()
            && call.get(at + 2).kind() == PythonToken.Kind.STRING
            && (call.get(at + 3).is(",") || call.get(at + 3).is(")"))
        ? Optional.of(call.get(at + 2).text())
        : Optional.empty();
  }

  /// Returns the scripts that this one runs.
  private static List<Script> read(
      BuildSimulationContext build,
      Script file,
      Map<String, PredictedWheelContents.Entry> usual,
      Set<String> listed) {
    String script = file.path();
    List<PythonToken> tokens = PythonTokenizer.tokenize(build.folder().text(script));
    List<Script> inner = new ArrayList<>();
    Map<String, List<String>> lists = new HashMap<>();
    int conditions = file.conditional() ? 1 : 0;
    for (int i = 0; i + 2 < tokens.size(); i++) {
      PythonToken token = tokens.get(i);
      conditions += token.is("if") ? 1 : token.is("endif") ? -1 : 0;
      if (token.kind() == PythonToken.Kind.NAME && tokens.get(i + 1).is("=")) {
        lists.put(token.text(), strings(build, statement(build, tokens, i + 2), lists));
      } else if (tokens.get(i + 1).is("+=") && conditions == (file.conditional() ? 1 : 0)) {
        lists.put(token.text(), strings(build, statement(build, tokens, i), lists));
      } else if (token.is("subdir") && tokens.get(i + 1).is("(")) {
        PythonToken folder = tokens.get(i + 2);
        inner.addAll(
            folder.kind() == PythonToken.Kind.STRING
                ? List.of(
                    new Script(
                        ArchiveMemberPaths.join(
                            ArchiveMemberPaths.folder(script) + folder.text(), SCRIPT),
                        conditions > 0))
                : file.anyInner(build));
      } else if (tokens.get(i + 1).is("(") && COMPILING.contains(token.text())) {
        build.plan().compiled.unnamed |= !FileExecutionRisk.isTestOrSample(script);
        PythonToken name = tokens.get(i + 2);
        if (token.is("extension_module") && name.kind() == PythonToken.Kind.STRING) {
          place(statement(build, tokens, i + 2))
              .ifPresent(folder ->
                  build.plan().compiled.modules.add(ArchiveMemberPaths.join(folder, name.text())));
        }
      } else if (token.is("install_sources") && !FileExecutionRisk.isTestOrSample(script)) {
        List<PythonToken> call = statement(build, tokens, i + 2);
        int keyword = call.indexOf(new PythonToken(PythonToken.Kind.OPERATOR, ":"));
        Optional<String> place =
            place(call).filter(_ -> call.stream().noneMatch(one -> one.is("preserve_path")));
        for (String name : strings(build, keyword < 0 ? call : call.subList(0, keyword), lists)) {
          String source = ArchiveMemberPaths.join(ArchiveMemberPaths.folder(script), name);
          String installed =
              place
                  .map(folder -> ArchiveMemberPaths.join(folder, ArchiveMemberPaths.name(name)))
                  .orElse(source.replaceFirst("^(src|lib|python)/", ""));
          if (build.folder().has(source) && (place.isPresent() || usual.containsKey(installed))) {
            listed.add(source);
            build
                .plan()
                .install(
                    installed,
                    source,
                    conditions > (file.conditional() ? 1 : 0) || !source.endsWith(".py")
                        ? PredictedWheelContents.Need.OPTIONAL
                        : file.conditional()
                            ? PredictedWheelContents.Need.WITH_FOLDER
                            : PredictedWheelContents.Need.ALWAYS);
          }
        }
      }
    }
    return inner;
  }

  private static List<PythonToken> statement(
      BuildSimulationContext build, List<PythonToken> tokens, int start) {
    List<PythonToken> statement =
        tokens.subList(start, tokens.size()).stream()
            .takeWhile(token -> token.kind() != PythonToken.Kind.NEWLINE)
            .toList();
    build.folder().spend(100L * statement.size());
    return statement;
  }

  private static List<String> strings(
      BuildSimulationContext build, List<PythonToken> tokens, Map<String, List<String>> lists) {
    List<String> strings =
        tokens.stream()
            .flatMap(token ->
                token.kind() == PythonToken.Kind.STRING
                    ? Stream.of(token.text())
                    : lists.getOrDefault(token.text(), List.of()).stream())
            .limit(MOST_ARGUMENTS)
            .toList();
    build.folder().spend(1000L * strings.size());
    return strings;
  }
}
