package org.asaman.formats.applock;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.GitSource;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.NetworkShares;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.toml.TomlTableReader;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Reads `Pipfile.lock`. Pipenv's categories become dependency groups, with `develop` named `dev`.
final class PipfileLock implements ParsedLockFile {
  private static final String DEFAULT_GROUP = "default";
  private static final Hint RELOCK_HINT =
      Hint.command("to regenerate the lock file, run", "pipenv", "lock");
  private static final List<String> DIRECT_SOURCE_KEYS =
      List.of("git", "hg", "svn", "bzr", "file", "path");
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private record Entry(String group, String name, LineLocation origin, JsonNode fields) {
    Optional<String> text(String key) {
      if (fields.hasNonNull(key) && !fields.path(key).isString()) {
        throw new IllegalArgumentException("'" + key + "' must be a string");
      }
      return fields.path(key).stringValueOpt();
    }

    /// Returns the entry's marker, treating conditions such as `'dev' in dependency_groups` as
    /// true. Pipenv also ignores these conditions, and selects by the entry's category instead.
    Optional<Marker> marker() {
      return text("markers")
          .filter(text -> !text.isBlank())
          .map(text -> TomlLockEntryParser.ignoreVariable("dependency_groups", Marker.parse(text)));
    }

    Optional<Version> version() {
      return fields
          .path("version")
          .stringValueOpt()
          .flatMap(text -> Version.tryParse(text.replaceFirst("^===?", "")));
    }

    List<Hash> hashes() {
      JsonNode hashes = fields.path("hashes");
      if (!hashes.isMissingNode()
          && !(hashes.isArray() && hashes.valueStream().allMatch(JsonNode::isString))) {
        throw new IllegalArgumentException("'hashes' must be an array of strings");
      }
      return hashes.valueStream().map(hash -> Hash.parse(hash.stringValue())).distinct().toList();
    }
  }

  private final Path file;
  private final List<Entry> entries = new ArrayList<>();
  private final List<String> groups = new ArrayList<>();
  private JsonNode meta = JSON.missingNode();

  private PipfileLock(Path file) {
    this.file = file;
  }

  static PipfileLock read(Path file) {
    Optional<String> pipedText = PipedInputBuffer.capturedText(file);
    InputFile input = InputFile.of(file);
    if (pipedText.isEmpty() && !input.isRegularFile()) {
      throw AsamanException.badFile(
          file,
          input.exists() ? "the path is not a file" : "file not found",
          Hint.of("check the path, or create the file with `pipenv lock`"));
    }
    PipfileLock lock = new PipfileLock(file);
    try (JsonParser parser =
        pipedText.isPresent()
            ? JSON.createParser(pipedText.get())
            : JSON.createParser(input.read((int) TomlTableReader.MAX_LOCK_BYTES))) {
      if (pipedText.isEmpty() && input.size() > TomlTableReader.MAX_LOCK_BYTES) {
        throw AsamanException.badFile(
            file,
            "the file is larger than " + (TomlTableReader.MAX_LOCK_BYTES >> 20) + " MiB",
            RELOCK_HINT);
      }
      lock.parse(parser);
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    } catch (JacksonException e) {
      int line = e.getLocation() == null ? 1 : Math.max(1, e.getLocation().getLineNr());
      throw new LineLocation(file.toString(), line)
          .error(
              "invalid JSON: " + e.getOriginalMessage().replaceFirst("(?s)(:| \\().*", ""),
              RELOCK_HINT);
    }
    if (lock.meta.path("pipfile-spec").asInt(0) != 6) {
      throw AsamanException.badFile(
          file, "unsupported lock file format (expected pipfile-spec 6)", RELOCK_HINT);
    }
    return lock;
  }

  /// Parses the JSON token by token, to get the line number of each entry.
  private void parse(JsonParser parser) {
    expectObjectStart(parser);
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      String group = toGroupName(parser.currentName());
      expectObjectStart(parser);
      if (group.equals("_meta")) {
        meta = JSON.readTree(parser);
        continue;
      }
      groups.add(group);
      while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = parser.currentName();
        LineLocation origin = currentLocation(parser);
        parser.nextToken();
        entries.add(new Entry(group, name, origin, JSON.readTree(parser)));
      }
    }
    if (parser.nextToken() != null) {
      throw currentLocation(parser).error("unexpected text after the JSON object", RELOCK_HINT);
    }
  }

  private void expectObjectStart(JsonParser parser) {
    if (parser.nextToken() != JsonToken.START_OBJECT) {
      throw currentLocation(parser).error("expected a JSON object", RELOCK_HINT);
    }
  }

  private LineLocation currentLocation(JsonParser parser) {
    return new LineLocation(
        file.toString(), Math.max(1, parser.currentTokenLocation().getLineNr()));
  }

  private static String toGroupName(String category) {
    return switch (category) {
      case "develop", "dev-packages" -> "dev";
      case "packages" -> DEFAULT_GROUP;
      default -> category;
    };
  }

  @Override
  public List<RequirementLine> select(
      GroupAndExtraSelection selection, Supplier<Map<String, String>> markers) {
    GroupAndExtraSelection mappedSelection =
        new GroupAndExtraSelection(
            selection.forInstall(),
            selection.groups().stream().map(PipfileLock::toGroupName).collect(Collectors.toSet()),
            selection.extras(),
            selection.allGroups(),
            selection.allExtras());
    mappedSelection.requireKnownNames(file.toString(), groups, List.of());
    return convertEntries(entry ->
        (entry.group().equals(DEFAULT_GROUP) || mappedSelection.hasGroup(entry.group()))
                && entry.marker().map(marker -> marker.evaluate(markers.get())).orElse(true)
            ? Optional.of(toRequirement(entry, Optional.empty(), selection.readMode()))
            : Optional.empty());
  }

  @Override
  public List<RequirementLine> allEntries() {
    return convertEntries(
        entry -> Optional.of(toRequirement(entry, entry.marker(), LockFileReadMode.INSTALL)));
  }

  @Override
  public List<String> optionalGroups() {
    return groups.stream().filter(group -> !group.equals(DEFAULT_GROUP)).toList();
  }

  /// Returns empty, because a `Pipfile.lock` does not restrict the Python version. Pipenv only
  /// warns about a mismatch.
  @Override
  public Optional<VersionSpecifierSet> requiresPython() {
    return Optional.empty();
  }

  Optional<String> pythonVersion() {
    return Stream.of("python_full_version", "python_version")
        .flatMap(key -> meta.path("requires").path(key).stringValueOpt().stream())
        .findFirst();
  }

  private List<RequirementLine> convertEntries(
      Function<Entry, Optional<RequirementLine>> converter) {
    List<RequirementLine> requirements = new ArrayList<>();
    for (Entry entry : entries) {
      try {
        converter.apply(entry).ifPresent(requirements::add);
      } catch (IllegalArgumentException e) {
        Problem problem = entry.origin().problem(entry.name() + ": " + e.getMessage(), RELOCK_HINT);
        requirements.add(
            new RequirementLine(
                entry.origin(),
                new RequirementTarget.Invalid(
                    ProjectName.tryParse(entry.name()), entry.version(), problem)));
      }
    }
    return requirements;
  }

  private RequirementLine toRequirement(
      Entry entry, Optional<Marker> marker, LockFileReadMode readMode) {
    ProjectName name = ProjectName.of(entry.name());
    Optional<String> sourceKey =
        DIRECT_SOURCE_KEYS.stream().filter(entry.fields()::has).findFirst();
    if (sourceKey.isEmpty()) {
      String version =
          entry
              .text("version")
              .orElseThrow(() -> new IllegalArgumentException("the entry has no 'version'"));
      VersionSpecifierSet specifier =
          version.equals("*") ? VersionSpecifierSet.ANY : VersionSpecifierSet.parse(version);
      RequirementTarget target =
          new RequirementTarget.Named(
              new Requirement(name, new TreeSet<>(), specifier, marker, Optional.empty()));
      return new RequirementLine(
          entry.origin(),
          target,
          entry.hashes(),
          Map.of(),
          List.of(),
          findIndex(entry.text("index")));
    }
    boolean editable = entry.fields().path("editable").booleanValue(false);
    String key = sourceKey.get();
    Optional<String> location =
        entry.text(key).map(text -> NetworkShares.requireAllowed(text, file));
    Optional<String> projectPath =
        location
            .filter(_ -> key.equals("file") || key.equals("path"))
            .filter(path ->
                TomlLockEntryParser.isWorkspaceProjectPath(path, editable)
                    || (readMode == LockFileReadMode.BUILD
                        && !path.contains("://")
                        && parseArchive(entry, path, name, marker).isEmpty()));
    if (projectPath.isPresent()) {
      return new RequirementLine(
          entry.origin(),
          new RequirementTarget.WorkspaceProject(
              Optional.of(name),
              marker,
              LocalProjectFolder.resolve(projectPath.get(), editable, file)));
    }
    Optional<RequirementTarget> buildableTarget =
        location
            .filter(_ -> readMode == LockFileReadMode.BUILD)
            .flatMap(url ->
                key.equals("git")
                    ? parseGit(entry, url, name, marker)
                    : parseArchive(entry, url, name, marker));
    if (buildableTarget.isPresent()) {
      return new RequirementLine(entry.origin(), buildableTarget.get(), entry.hashes(), Map.of());
    }
    DependencyUrlOrPath directSource =
        new DependencyUrlOrPath(
            Stream.of(key, "ref", "subdirectory")
                .flatMap(field -> entry.text(field).stream())
                .collect(Collectors.joining(" ")));
    return new RequirementLine(
        entry.origin(),
        new RequirementTarget.NonIndexDependency(name, entry.version(), marker, directSource));
  }

  private static Optional<RequirementTarget> parseGit(
      Entry entry, String url, ProjectName name, Optional<Marker> marker) {
    return GitSource.parse(url, entry.text("ref"), entry.text("subdirectory"))
        .map(source -> source.withRevision(entry.text("ref")))
        .map(source -> new RequirementTarget.Git(name, entry.version(), marker, source));
  }

  private Optional<RequirementTarget> parseArchive(
      Entry entry, String location, ProjectName name, Optional<Marker> marker) {
    return DirectUrlLockEntry.parseArchive(
        location, entry.text("subdirectory"), file, name, entry.version(), marker);
  }

  /// Looks up a package index by name in the lock's `_meta.sources`. If `name` is empty, returns
  /// the first index.
  private Optional<LockedPackageIndex> findIndex(Optional<String> name) {
    JsonNode source =
        meta.path("sources")
            .valueStream()
            .filter(
                candidate -> name.isEmpty() || candidate.path("name").stringValueOpt().equals(name))
            .findFirst()
            .orElse(JSON.missingNode());
    return LockedPackageIndex.of(
        source.path("url").stringValueOpt(), name.or(() -> source.path("name").stringValueOpt()));
  }

  @Override
  public void compareWithManifest(Path lockFile, OutdatedLockCheck lockCheck) {
    PipenvLockFileAdapter.compareWithManifest(
        lockFile, Optional.of(meta.path("hash").path("sha256").asString("")), lockCheck);
  }

  @Override
  public DirectDependencies directDependencies(Path lockFile) {
    return Pipfile.readIn(lockFile.resolveSibling(""))
        .map(pipfile -> DirectDependencies.ofManifest(pipfile.allDependencies(), allEntries()))
        .orElseGet(() -> DirectDependencies.partial(Stream.empty(), allEntries()));
  }
}
