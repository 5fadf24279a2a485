package org.asaman.formats.applock;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.GitSource;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LocalFolder;
import org.asaman.formats.requirements.LockedIndex;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.PipedInput;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.DirectSource;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlTableReader;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Reads `Pipfile.lock`. Its categories are groups, and `develop` is the group `dev`.
final class PipfileLock implements LockContents {
  private static final String DEFAULT = "default";
  private static final String HINT = "run pipenv lock again";
  private static final List<String> SOURCES = List.of("git", "hg", "svn", "bzr", "file", "path");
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

    /// Pipenv ignores conditions on groups: the category decides.
    Optional<Marker> marker() {
      return text("markers")
          .filter(text -> !text.isBlank())
          .map(text -> RequirementLineFactory.assuming("dependency_groups", Marker.parse(text)));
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

    RequirementLine as(RequirementTarget target) {
      return new RequirementLine(origin, target, List.of(), Map.of());
    }

    RequirementLine odd(String what, String hint) {
      return as(new RequirementTarget.Odd(ProjectName.tryParse(name), version(), origin.problem(what, hint)));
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
    Optional<String> piped = PipedInput.text(file);
    if (piped.isEmpty() && !Files.isRegularFile(FileSnapshot.track(file))) {
      throw AsamanException.badFile(file, Files.exists(file) ? "is not a file" : "not found", "");
    }
    PipfileLock lock = new PipfileLock(file);
    try (JsonParser parser =
        piped.isPresent() ? JSON.createParser(piped.get()) : JSON.createParser(file)) {
      if (piped.isEmpty() && Files.size(file) > TomlTableReader.LOCK_LIMIT) {
        throw AsamanException.badFile(
            file, "is larger than " + (TomlTableReader.LOCK_LIMIT >> 20) + " MiB", "");
      }
      lock.parse(parser);
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be read", e, "");
    } catch (JacksonException e) {
      int line = e.getLocation() == null ? 1 : Math.max(1, e.getLocation().getLineNr());
      throw new LineLocation(file.toString(), line)
          .refuse(
              "cannot be read as JSON: "
                  + e.getOriginalMessage().replaceFirst("(?s)(:| \\().*", ""),
              HINT);
    }
    if (lock.meta.path("pipfile-spec").asInt(0) != 6) {
      throw AsamanException.badFile(file, "does not have the format pipfile-spec 6", HINT);
    }
    return lock;
  }

  /// Reads token by token, to keep the line of each entry.
  private void parse(JsonParser parser) {
    startObject(parser);
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      String group = group(parser.currentName());
      startObject(parser);
      if (group.equals("_meta")) {
        meta = JSON.readTree(parser);
        continue;
      }
      groups.add(group);
      while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = parser.currentName();
        LineLocation origin = origin(parser);
        parser.nextToken();
        entries.add(new Entry(group, name, origin, JSON.readTree(parser)));
      }
    }
    if (parser.nextToken() != null) {
      throw origin(parser).refuse("has text after its end", HINT);
    }
  }

  private void startObject(JsonParser parser) {
    if (parser.nextToken() != JsonToken.START_OBJECT) {
      throw origin(parser).refuse("expected a JSON object", HINT);
    }
  }

  private LineLocation origin(JsonParser parser) {
    return new LineLocation(file.toString(), Math.max(1, parser.currentTokenLocation().getLineNr()));
  }

  private static String group(String category) {
    return switch (category) {
      case "develop", "dev-packages" -> "dev";
      case "packages" -> DEFAULT;
      default -> category;
    };
  }

  @Override
  public List<RequirementLine> select(DependencySelection selection, Supplier<Map<String, String>> markers) {
    DependencySelection named =
        new DependencySelection(
            selection.installed(),
            selection.groups().stream().map(PipfileLock::group).collect(Collectors.toSet()),
            selection.extras(),
            selection.allGroups(),
            selection.allExtras());
    named.require(file.toString(), groups, List.of());
    return each(entry ->
        (entry.group().equals(DEFAULT) || named.hasGroup(entry.group()))
                && entry.marker().map(marker -> marker.evaluate(markers.get())).orElse(true)
            ? Optional.of(line(entry, Optional.empty(), selection.purpose()))
            : Optional.empty());
  }

  @Override
  public List<RequirementLine> all() {
    return each(entry -> Optional.of(line(entry, entry.marker(), LinePurpose.INSTALL)));
  }

  @Override
  public List<String> optionalGroups() {
    return groups.stream().filter(group -> !group.equals(DEFAULT)).toList();
  }

  /// Pipenv only warns of another Python than [#python].
  @Override
  public Optional<SpecifierSet> requiresPython() {
    return Optional.empty();
  }

  private String pipfileHash() {
    return meta.path("hash").path("sha256").asString("");
  }

  Optional<String> python() {
    return Stream.of("python_full_version", "python_version")
        .flatMap(key -> meta.path("requires").path(key).stringValueOpt().stream())
        .findFirst();
  }

  private List<RequirementLine> each(Function<Entry, Optional<RequirementLine>> reader) {
    List<RequirementLine> lines = new ArrayList<>();
    for (Entry entry : entries) {
      try {
        reader.apply(entry).ifPresent(lines::add);
      } catch (IllegalArgumentException e) {
        lines.add(entry.odd(entry.name() + ": " + e.getMessage(), HINT));
      }
    }
    return lines;
  }

  private RequirementLine line(Entry entry, Optional<Marker> marker, LinePurpose purpose) {
    ProjectName name = ProjectName.of(entry.name());
    Optional<String> source = SOURCES.stream().filter(entry.fields()::has).findFirst();
    if (source.isEmpty()) {
      String version =
          entry.text("version").orElseThrow(() -> new IllegalArgumentException("has no 'version'"));
      SpecifierSet pin = version.equals("*") ? SpecifierSet.ANY : SpecifierSet.parse(version);
      RequirementTarget target =
          new RequirementTarget.Named(new Requirement(name, new TreeSet<>(), pin, marker, Optional.empty()));
      return new RequirementLine(
          entry.origin(), target, entry.hashes(), Map.of(), List.of(), index(entry.text("index")));
    }
    boolean editable = entry.fields().path("editable").booleanValue(false);
    if (source
        .filter(Set.of("file", "path")::contains)
        .flatMap(entry::text)
        .filter(path ->
            RequirementLineFactory.isOwnFolder(path, editable)
                || (purpose == LinePurpose.BUILD
                    && !path.contains("://")
                    && DirectUrlEntry.archive(path, file, name, marker).isEmpty()))
        .isPresent()) {
      return entry.as(
          new RequirementTarget.OwnProject(
              Optional.of(name),
              marker,
              source.flatMap(entry::text).flatMap(place -> LocalFolder.of(place, editable, file))));
    }
    Optional<RequirementTarget> buildable =
        purpose == LinePurpose.INSTALL
            ? Optional.empty()
            : entry
                .text(source.get())
                .flatMap(place ->
                    source.get().equals("git")
                        ? GitSource.of(place, entry.text("ref"), entry.text("subdirectory"))
                            .map(commit ->
                                new RequirementTarget.Git(
                                    name, entry.version(), marker, commit.asked(entry.text("ref"))))
                        : DirectUrlEntry.archive(place, file, name, marker));
    if (buildable.isPresent()) {
      return new RequirementLine(entry.origin(), buildable.get(), entry.hashes(), Map.of());
    }
    DirectSource whence =
        new DirectSource(
            Stream.of(source.get(), "ref", "subdirectory")
                .flatMap(key -> entry.text(key).stream())
                .collect(Collectors.joining(" ")));
    return entry.as(new RequirementTarget.Elsewhere(name, entry.version(), marker, whence));
  }

  /// An entry that names no index comes from the first source.
  private Optional<LockedIndex> index(Optional<String> name) {
    JsonNode source =
        meta.path("sources")
            .valueStream()
            .filter(one -> name.isEmpty() || one.path("name").stringValueOpt().equals(name))
            .findFirst()
            .orElse(JSON.missingNode());
    return LockedIndex.of(
        source.path("url").stringValueOpt(), name.or(() -> source.path("name").stringValueOpt()));
  }

  @Override
  public void findDrift(Path lockFile, OutdatedLockCheck drift) {
    Pipfile.toCompare(lockFile, drift)
        .ifPresent(pipfile -> {
          pipfile.dependencies().forEach(drift::require);
          // Without sources, Pipenv hashes the index of the machine that locked.
          if (!pipfile.root().has("source")) {
            drift.limitTo(OutdatedLockCheck.Finds.ADDITIONS);
          } else if (!pipfile.hashes().contains(pipfileHash())) {
            drift.addChanged("its packages or sources");
          }
        });
  }
}
