package org.asaman.engine.source.sdist;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.toml.TomlTableReader;

/// How a source is built: the `[build-system]` table of its pyproject.toml, or what stands in for
/// one (PEP 517, 518).
///
/// @param requires the requirements as they are written; each can be read as one
/// @param canonical whether whoever builds this gets a canonical wheel, by `asaman.backend`
public record BuildSystemTable(
    List<String> requires, String backend, List<String> backendPath, boolean canonical) {
  /// Of a source without a `[build-system]` table.
  static final BuildSystemTable LEGACY =
      new BuildSystemTable(
          List.of("setuptools >= 40.8.0"),
          "setuptools.build_meta:__legacy__",
          List.of(),
          /* canonical= */ false);

  private static final String FILE = "pyproject.toml";

  /// What projects name that want a canonical wheel from everybody.
  public static final String OWN_BACKEND = "asaman.backend";

  private static final ProjectName OWN_NAME = ProjectName.of("asaman");
  private static final long LIMIT = 1L << 20;
  private static final String KEYS = "requires build-backend backend-path";

  /// Also refuses what another version of this program remembered without them.
  public BuildSystemTable {
    requires = List.copyOf(requires);
    backendPath = List.copyOf(backendPath);
  }

  /// How the source in `archive` is built.
  ///
  /// A source without the table is built by setuptools the old way, if it has a setup.py.
  public static BuildSystemTable read(SourceTree tree, CacheStore store, String archive) {
    Optional<Digest> file = tree.file(FILE);
    if (file.isPresent()) {
      return read(file.get(), store, archive);
    }
    if (tree.file("setup.py").isEmpty() && tree.file("setup.cfg").isEmpty()) {
      throw AsamanException.badArchive(
          archive, "", "holds neither pyproject.toml nor setup.py: not a Python source");
    }
    return LEGACY;
  }

  /// The same for a project in a checkout. Faults name its file on disk.
  public static BuildSystemTable ofFolder(SourceTree files, String directory, CacheStore store, Path folder) {
    try {
      return files
          .file(directory.isEmpty() ? FILE : directory + "/" + FILE)
          .map(file -> read(file, store, ""))
          .orElse(LEGACY);
    } catch (AsamanException e) {
      throw e.problem() instanceof Problem.BadArchive(_, String place, String what)
          ? new AsamanException(
              new Problem.BadArchive(folder.resolve(place).normalize().toString(), "", what), e)
          : e;
    }
  }

  private static BuildSystemTable read(Digest file, CacheStore store, String archive) {
    if (file.size() > LIMIT) {
      throw AsamanException.badArchive(archive, FILE, "is larger than " + (LIMIT >> 20) + " MiB");
    }
    try {
      ByteBuffer bytes = ByteBuffer.wrap(store.read(file));
      String text = StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
      return buildSystem(TomlTableReader.parse(FILE, text, ""));
    } catch (CharacterCodingException _) {
      throw AsamanException.badArchive(archive, FILE, "is not UTF-8");
    } catch (AsamanException e) {
      throw e.problem() instanceof Problem.InvalidInput(var _, int line, int column, String what, var _)
          ? AsamanException.badArchive(archive, FILE + ":" + line + ":" + column, what)
          : e;
    }
  }

  private static BuildSystemTable buildSystem(TomlTableReader toml) {
    if (!toml.has("build-system")) {
      return LEGACY;
    }
    TomlTableReader table = toml.table("build-system");
    table.rejectUnknownKeys(KEYS, "");
    if (!table.has("requires")) {
      throw table.error("requires", "[build-system] has no 'requires'", "");
    }
    List<Requirement> _ = table.parseEach("requires", Requirement::parse);
    List<String> requires = table.strings("requires");
    List<String> backendPath = backendPath(table);
    if (!table.has("build-backend")) {
      if (!backendPath.isEmpty()) {
        throw table.error("backend-path", "backend-path needs a build-backend", "");
      }
      return new BuildSystemTable(requires, LEGACY.backend(), List.of(), /* canonical= */ false);
    }
    String backend = backend(table, "build-backend");
    return backend.equals(OWN_BACKEND) && backendPath.isEmpty()
        ? behindOwn(requires, toml)
        : new BuildSystemTable(requires, backend, backendPath, /* canonical= */ false);
  }

  /// The backend that `asaman.backend` calls: what that adds is done here with every wheel, so the
  /// bytes are the same, and asaman need not be installed into its own builds.
  private static BuildSystemTable behindOwn(List<String> requires, TomlTableReader toml) {
    TomlTableReader settings =
        toml.optionalTable("tool")
            .flatMap(tool -> tool.optionalTable("asaman"))
            .filter(table -> table.has("backend"))
            .orElseThrow(() ->
                toml.error(
                    "tool", "[tool.asaman] has no 'backend', which " + OWN_BACKEND + " calls", ""));
    String backend = backend(settings, "backend");
    if (backend.equals(OWN_BACKEND)) {
      throw settings.error("backend", "backend is not the name of another backend", "");
    }
    return new BuildSystemTable(
        requires.stream().filter(text -> !Requirement.parse(text).name().equals(OWN_NAME)).toList(),
        backend,
        backendPath(settings),
        /* canonical= */ true);
  }

  private static String backend(TomlTableReader table, String key) {
    String name = table.string(key);
    if (!name.matches("[\\p{L}_][\\p{L}\\p{N}_.]*(:[\\p{L}_][\\p{L}\\p{N}_.]*)?")) {
      throw table.error(key, "'" + name + "' is not a build backend", "");
    }
    return name;
  }

  private static List<String> backendPath(TomlTableReader table) {
    List<String> paths = table.strings("backend-path");
    for (String path : paths) {
      if (path.matches("(?s)/.*|.*[\\\\\0].*") || List.of(path.split("/", -1)).contains("..")) {
        throw table.error(
            "backend-path", "backend-path '" + path + "' leads out of the source", "");
      }
    }
    return paths;
  }
}
