package org.asaman.proof.project;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.python.PythonTokens;
import org.asaman.formats.python.Token;
import org.asaman.proof.tree.FilePaths;

/// meson-python installs what `meson.build` says: the plan is open. Only the plain lists of
/// `install_sources` are read.
final class Meson implements Backend {
  private static final Set<String> COMPILING =
      Set.of(
          "extension_module",
          "executable",
          "library",
          "shared_library",
          "shared_module",
          "static_library",
          "subproject");
  private static final int MOST_ARGUMENTS = 5000;

  @Override
  public String name() {
    return "meson-python";
  }

  @Override
  public Set<String> modules() {
    return Set.of("mesonpy");
  }

  @Override
  public Metadata read(Build build) {
    Plan plan = build.plan();
    plan.open();
    build.code().add("meson.build");
    UsualLayout.install(build);
    Map<String, Plan.Entry> usual = new TreeMap<>(plan.files());
    plan.remove((_, _) -> true);
    List<String> scripts =
        build.folder().tree.paths().stream()
            .filter(path -> FilePaths.name(path).equals("meson.build"))
            .toList();
    build.folder().tree.prefetch(scripts);
    Set<String> listed = new HashSet<>();
    for (String script : scripts) {
      try {
        read(build, script, PythonTokens.of(build.folder().text(script)), usual, listed);
      } catch (IllegalArgumentException _) {
        plan.compiled.assumeFromSources(build.folder());
      }
    }
    // A folder without a script of its own is installed whole, or not at all.
    usual.forEach((path, entry) -> {
      if (!listed.contains(entry.source())) {
        boolean chosen = build.folder().has(FilePaths.folder(entry.source()) + "meson.build");
        plan.install(
            path,
            entry.source(),
            chosen || entry.need() == Plan.Need.OPTIONAL
                ? Plan.Need.OPTIONAL
                : Plan.Need.WITH_FOLDER);
      }
    });
    FromPython.byFiles(build);
    return Metadata.of(build.pyproject(), Metadata.UNKNOWN);
  }

  private static void read(
      Build build,
      String script,
      List<Token> tokens,
      Map<String, Plan.Entry> usual,
      Set<String> listed) {
    Map<String, List<String>> lists = new HashMap<>();
    int conditions = 0;
    for (int i = 0; i + 2 < tokens.size(); i++) {
      Token token = tokens.get(i);
      conditions += token.is("if") ? 1 : token.is("endif") ? -1 : 0;
      if (token.kind() == Token.Kind.NAME && tokens.get(i + 1).is("=")) {
        lists.put(token.text(), strings(statement(build, tokens, i + 2), lists));
      } else if (tokens.get(i + 1).is("(") && COMPILING.contains(token.text())) {
        build.plan().compiled.unnamed |= !FilePaths.isTestOrSample(script);
      } else if (token.is("install_sources") && !FilePaths.isTestOrSample(script)) {
        List<Token> call = statement(build, tokens, i + 2);
        int keyword = call.indexOf(new Token(Token.Kind.SIGN, ":"));
        int subdir = call.indexOf(new Token(Token.Kind.NAME, "subdir"));
        boolean plain =
            subdir >= 0
                && subdir + 3 < call.size()
                && call.get(subdir + 2).kind() == Token.Kind.STRING
                && (call.get(subdir + 3).is(",") || call.get(subdir + 3).is(")"))
                && call.stream().noneMatch(one -> one.is("preserve_path"));
        for (String name : strings(keyword < 0 ? call : call.subList(0, keyword), lists)) {
          String source = FilePaths.join(FilePaths.folder(script), name);
          String installed =
              plain
                  ? FilePaths.join(call.get(subdir + 2).text(), FilePaths.name(name))
                  : source.replaceFirst("^(src|lib|python)/", "");
          if (build.folder().has(source) && (plain || usual.containsKey(installed))) {
            listed.add(source);
            build
                .plan()
                .install(
                    installed,
                    source,
                    conditions > 0 || !source.endsWith(".py")
                        ? Plan.Need.OPTIONAL
                        : Plan.Need.ALWAYS);
          }
        }
      }
    }
  }

  private static List<Token> statement(Build build, List<Token> tokens, int start) {
    List<Token> statement =
        tokens.subList(start, tokens.size()).stream()
            .takeWhile(token -> token.kind() != Token.Kind.NEWLINE)
            .toList();
    build.folder().spend(100L * statement.size());
    return statement;
  }

  private static List<String> strings(List<Token> tokens, Map<String, List<String>> lists) {
    return tokens.stream()
        .flatMap(token ->
            token.kind() == Token.Kind.STRING
                ? Stream.of(token.text())
                : lists.getOrDefault(token.text(), List.of()).stream())
        .limit(MOST_ARGUMENTS)
        .toList();
  }
}
