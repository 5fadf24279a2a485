package org.asaman.formats.applock;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.toml.TomlTableReader;

/// A `pyproject.toml` as the manifest of Pipenv, which converts it to the tables of a `Pipfile`.
record PipenvPyproject(TomlTableReader root) implements PipenvManifest {
  /// Splits a URL such as `git+https://host/demo@v1#subdirectory=src` into the kind of repository,
  /// its address, the revision, the query and the subdirectory.
  private static final Pattern VCS_URL_PATTERN =
      Pattern.compile(
          "(git|hg|svn|bzr)\\+([^/]*//[^/?#]*+[^?#]*?)(?:(?<!/)@([^@?#]*))?(\\?[^#]*)?"
              + "(?:#subdirectory=(.*?)(?:&egg=.*)?)?");

  @Override
  public List<TomlTableReader> sources() {
    return settings().tables("source");
  }

  @Override
  public TomlTableReader settings() {
    return root.tableAt("tool.pipenv");
  }

  @Override
  public List<TomlTableReader> packageTables() {
    TomlTableReader overrides = settings().tableOrEmpty("overrides");
    return overrides.keys().stream().map(overrides::table).toList();
  }

  /// Returns the hash that Pipenv stores in a lock of this project.
  String contentHash() {
    Map<String, Map<String, Object>> tables = new TreeMap<>();
    tables.put(
        "packages", convert(project().parseEach("dependencies", Requirement::parse), "packages"));
    tables.put("dev-packages", convert(List.of(), "dev-packages"));
    for (String group : groups().keys()) {
      List<Requirement> requirements =
          groups()
              .mapStringsAndTables(
                  group,
                  text -> Stream.of(groups().parseValue(group, text, Requirement::parse)),
                  _ -> Stream.<Requirement>empty())
              .stream()
              .flatMap(entries -> entries)
              .toList();
      tables.put(toCategory(group), convert(requirements, toCategory(group)));
      Set<String> included = listIncludedCategories(group);
      if (!included.isEmpty()) {
        tables
            .computeIfAbsent("_includes", _ -> new TreeMap<>())
            .put(toCategory(group), List.copyOf(included));
      }
    }
    root.optionalTable("build-system")
        .ifPresent(table -> tables.put("build-system", table.toMap()));
    return Pipfile.computeHash(describeProject(), tables, ProjectName::normalize);
  }

  private Map<String, Object> describeProject() {
    Map<String, Object> meta = new TreeMap<>();
    meta.put("sources", settings().toMap().getOrDefault("source", Map.of()));
    meta.put("requires", readRequires());
    Map<String, Object> extras = new TreeMap<>();
    Map<String, Object> references = new TreeMap<>();
    TomlTableReader table = project().tableOrEmpty("optional-dependencies");
    Optional<ProjectName> ownName = TomlLockEntryParser.nameIfValid(project());
    for (String extra : table.keys()) {
      Map<String, Object> entries = new TreeMap<>();
      Set<String> ownExtras = new TreeSet<>();
      for (Requirement requirement : table.parseEach(extra, Requirement::parse)) {
        if (ownName.equals(Optional.of(requirement.name()))) {
          String marker = requirement.marker().map(condition -> ";" + condition).orElse("");
          (requirement.extras().isEmpty() ? Set.of("") : requirement.extras())
              .forEach(name -> ownExtras.add(ProjectName.normalize(name) + marker));
        } else {
          entries.put(requirement.name().value(), abbreviate(toEntry(requirement)));
        }
      }
      extras.put(ProjectName.normalize(extra), entries);
      if (!ownExtras.isEmpty()) {
        references.put(ProjectName.normalize(extra), List.copyOf(ownExtras));
      }
    }
    Map.of("optional_dependencies", extras, "optional_refs", references)
        .forEach((key, values) -> {
          if (!values.isEmpty()) {
            meta.put(key, values);
          }
        });
    return meta;
  }

  /// Returns `[tool.pipenv.requires]` if it agrees with `requires-python`, and otherwise the
  /// latter.
  private Map<String, Object> readRequires() {
    TomlTableReader requires = settings().tableOrEmpty("requires");
    String range =
        requires
            .optionalString("python_full_version")
            .filter(version -> !version.equals("*"))
            .map("=="::concat)
            .orElseGet(() ->
                requires
                    .optionalString("python_version")
                    .orElse("")
                    .replaceFirst("^(?=\\d)", ">="));
    return project()
        .optionalString("requires-python")
        .filter(declared -> !declared.equals(range) || requires.keys().isEmpty())
        .map(declared -> Map.<String, Object>of("python_version", declared))
        .orElseGet(requires::toMap);
  }

  /// Returns the entries of a category, with the keys that `[tool.pipenv.overrides]` adds.
  private Map<String, Object> convert(List<Requirement> requirements, String category) {
    Map<String, Map<String, Object>> entries = new TreeMap<>();
    requirements.forEach(
        requirement -> entries.put(requirement.name().value(), toEntry(requirement)));
    Map<String, Object> converted = new TreeMap<>();
    entries.forEach((name, entry) -> converted.put(name, abbreviate(entry)));
    TomlTableReader overrides = settings().tableOrEmpty("overrides").tableOrEmpty(category);
    for (String name : overrides.keys()) {
      Map<String, Object> entry =
          entries.getOrDefault(ProjectName.normalize(name), new TreeMap<>());
      if (Stream.of("path", "file", "git", "svn", "hg", "bzr")
          .anyMatch(overrides.table(name)::has)) {
        entry.remove("version");
      }
      entry.putAll(overrides.table(name).toMap());
      converted.put(ProjectName.normalize(name), entry);
    }
    return converted;
  }

  private static Map<String, Object> toEntry(Requirement requirement) {
    Map<String, Object> entry = new TreeMap<>();
    Matcher vcs = VCS_URL_PATTERN.matcher(requirement.url().orElse(""));
    if (vcs.matches()) {
      entry.put(vcs.group(1), vcs.group(2) + Optional.ofNullable(vcs.group(4)).orElse(""));
      Optional.ofNullable(vcs.group(3)).ifPresent(revision -> entry.put("ref", revision));
      Optional.ofNullable(vcs.group(5)).ifPresent(folder -> entry.put("subdirectory", folder));
    } else if (requirement.url().isPresent()) {
      entry.put("file", requirement.url().get());
    } else {
      entry.put(
          "version",
          requirement.specifier().clauses().isEmpty() ? "*" : requirement.specifier().toString());
    }
    if (!requirement.extras().isEmpty()) {
      entry.put("extras", List.copyOf(requirement.extras()));
    }
    requirement.marker().ifPresent(marker -> entry.put("markers", marker.toString()));
    return entry;
  }

  /// Returns only the version, as in `idna = ">=3"`, if the entry has nothing else.
  private static Object abbreviate(Map<String, Object> entry) {
    return entry.size() == 1 ? entry.getOrDefault("version", entry) : entry;
  }

  private Set<String> listIncludedCategories(String group) {
    Set<String> categories = new TreeSet<>();
    for (Deque<String> queue = new ArrayDeque<>(List.of(group)); !queue.isEmpty(); ) {
      groups()
          .mapStringsAndTables(queue.remove(), _ -> "", include -> include.string("include-group"))
          .stream()
          .flatMap(name ->
              PyprojectDependencies.matchingKeys(groups(), ProjectName.normalize(name)).stream())
          .filter(key -> categories.add(toCategory(key)))
          .forEach(queue::add);
    }
    return categories;
  }

  private static String toCategory(String group) {
    return ProjectName.normalize(group).equals("dev") ? "dev-packages" : group;
  }

  private TomlTableReader project() {
    return root.tableOrEmpty("project");
  }

  private TomlTableReader groups() {
    return root.tableOrEmpty("dependency-groups");
  }
}
