package org.asaman.proof.check.source;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.otherlocks.PoetryConstraint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.toml.Table;
import org.asaman.proof.check.content.BuildFiles;
import org.asaman.proof.check.content.DeclaredRequirements;
import org.asaman.proof.check.content.FilePaths;
import org.asaman.proof.check.content.SdistFiles;

/// The requirements that a project's build settings and the files named in them declare.
///
/// Backends rewrite markers, so a requirement is compared by name, extras, versions and URL, and by
/// whether it is optional or has a condition.
final class CommitRequirements {
  private static final Pattern NAMES =
      Pattern.compile("(?i)[\\w.]*(requi|reqs|deps|depend|extra)[\\w.\\\\-]*");
  private static final Pattern OPTIONAL =
      Pattern.compile("(?i)extra|option|test|setup|build|dev|doc");
  private static final int MOST_FILES = 50;

  /// When a requirement applies, the widest first.
  private enum Scope {
    ALWAYS,
    CONDITIONAL,
    OPTIONAL
  }

  private final Map<String, Scope> declared = new HashMap<>();
  private final StringBuilder code = new StringBuilder();

  CommitRequirements(SdistFiles source, ProjectTree project) {
    BuildFiles build = source.buildFiles();
    DeclaredRequirements.ofProject(build).forEach(line -> add(line, Scope.ALWAYS));
    build.table("tool.poetry.dependencies").ifPresent(this::addPoetry);
    build.texts("tool.flit.metadata.requires").forEach(line -> add(line, Scope.ALWAYS));
    build
        .table("tool.flit.metadata.requires-extra")
        .ifPresent(extras ->
            extras
                .keys()
                .forEach(extra -> extras.texts(extra).forEach(line -> add(line, Scope.OPTIONAL))));
    if (build.isStatic("dependencies", "optional-dependencies") || build.uses("poetry|flit")) {
      return;
    }
    SetupConfig.options(source.settings("setup.cfg"))
        .orElse(Map.of())
        .forEach((key, value) -> {
          if (key.matches(
              "options\\.(install.requires|extras_require\\..*)|metadata\\.requires.dist")) {
            add(value, scope(key.replace("options.", "")));
          }
        });
    String script = source.settings("setup.py");
    addScript(script);
    BuildFiles.groups(
            "(?<![\\w./-])([\\w./-]+\\.(?:txt|in))\\b",
            script + source.settings("setup.cfg") + source.settings("pyproject.toml"))
        .distinct()
        .filter(path -> path.matches("(?i).*(req|dep).*"))
        .limit(MOST_FILES)
        .forEach(path -> add(project.text(FilePaths.normal(path)), scope(path)));
  }

  boolean allows(String line) {
    return parse(line)
        .filter(found ->
            Optional.ofNullable(declared.get(identity(found)))
                .filter(scope -> scope.compareTo(scope(found)) <= 0)
                .isPresent())
        .isPresent();
  }

  boolean lists(String line) {
    return parse(line).map(CommitRequirements::identity).filter(declared::containsKey).isPresent();
  }

  /// Whether `setup.py` names the package or edits the list, so that running it may give this
  /// requirement.
  boolean mayCompute(String line) {
    return (lists(line) && code.indexOf("install-requires") >= 0)
        || parse(line).filter(found -> code.indexOf(found.name().value()) >= 0).isPresent();
  }

  private void addScript(String script) {
    code.append(ProjectName.normalise(script));
    List<String> tokens = PythonTokens.of(script);
    PythonTokens.stringsOf(tokens, NAMES.asMatchPredicate().and(OPTIONAL.asPredicate().negate()))
        .forEach(text -> add(text, Scope.ALWAYS));
    // A key of extras_require that starts with a colon is a condition.
    Scope others =
        tokens.stream().anyMatch(token -> token.matches("['\"]:\\w.*"))
            ? Scope.CONDITIONAL
            : Scope.OPTIONAL;
    PythonTokens.stringsOf(tokens, NAMES.asMatchPredicate()).forEach(text -> add(text, others));
  }

  private void addPoetry(Table all) {
    for (String name : all.keys().stream().filter(key -> !key.equals("python")).toList()) {
      if (all.isText(name)) {
        addPoetry(name, all.text(name), Scope.ALWAYS);
      } else {
        for (Table one : all.isTable(name) ? List.of(all.table(name)) : all.tables(name)) {
          addPoetry(
              name + one.texts("extras"),
              one.textIfAny("version").orElse("*"),
              one.isTrue("optional") ? Scope.OPTIONAL : Scope.ALWAYS);
        }
      }
    }
  }

  private void addPoetry(String name, String constraint, Scope scope) {
    PoetryConstraint.parse(constraint)
        .alternatives()
        .forEach(versions -> add(name + versions, scope));
  }

  private void add(String lines, Scope scope) {
    lines
        .lines()
        .flatMap(line -> parse(line.replaceFirst("(^|\\s)#.*", "")).stream())
        .forEach(found ->
            declared.merge(
                identity(found),
                Collections.max(List.of(scope, scope(found))),
                (one, other) -> Collections.min(List.of(one, other))));
  }

  private static Scope scope(String name) {
    return OPTIONAL.matcher(name).find() ? Scope.OPTIONAL : Scope.ALWAYS;
  }

  private static Scope scope(Requirement requirement) {
    return requirement
        .marker()
        .map(marker ->
            DeclaredRequirements.alternatives(marker).stream()
                    .allMatch(terms ->
                        terms.stream().anyMatch(term -> term.matches("extra == \"[\\w.-]+\"")))
                ? Scope.OPTIONAL
                : Scope.CONDITIONAL)
        .orElse(Scope.ALWAYS);
  }

  private static String identity(Requirement requirement) {
    return requirement.name()
        + " "
        + requirement.extras().stream().map(ProjectName::normalise).sorted().toList()
        + DeclaredRequirements.clauses(requirement.specifier())
        + requirement.url().orElse("");
  }

  static Optional<Requirement> parse(String line) {
    try {
      return Optional.of(Requirement.parse(line.strip()));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
