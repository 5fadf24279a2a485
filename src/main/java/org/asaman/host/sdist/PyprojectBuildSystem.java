package org.asaman.host.sdist;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SentenceFragments;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.text.TextDecoder;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.cache.DiskCacheStore;

/// The `[build-system]` table of a pyproject.toml, or its default values (PEP 517, PEP 518).
///
/// Do not rename these fields: they are the JSON keys in the cache.
///
/// @param requires the build requirements, already checked for valid syntax
/// @param canonical true if the project's build backend is `asaman.backend`, which writes wheels in
///   a canonical (reproducible) form
public record PyprojectBuildSystem(
    List<String> requires, String backend, List<String> backendPath, boolean canonical) {
  /// The setuptools fallback for a project without a `[build-system]` table.
  public static final PyprojectBuildSystem LEGACY =
      new PyprojectBuildSystem(
          List.of("setuptools >= 40.8.0"),
          "setuptools.build_meta:__legacy__",
          List.of(),
          /* canonical= */ false);

  private static final String PYPROJECT = "pyproject.toml";

  /// asaman's PEP 517 backend. It wraps another backend and normalizes the wheel for
  /// reproducibility, even if pip or uv runs the build.
  public static final String ASAMAN_BACKEND = "asaman.backend";

  private static final ProjectName ASAMAN_PROJECT = ProjectName.of("asaman");
  private static final long MAX_FILE_BYTES = 1L << 20;
  private static final String ALLOWED_KEYS = "requires build-backend backend-path";

  /// Copies the lists, and throws if one is null. Cached JSON from another asaman version may lack
  /// a list. The exception makes `JsonCache` treat that entry as a cache miss.
  public PyprojectBuildSystem {
    requires = List.copyOf(requires);
    backendPath = List.copyOf(backendPath);
  }

  /// Reads the `[build-system]` table of an sdist. Falls back to setuptools if the table is
  /// missing, or if there is only a setup.py or setup.cfg.
  ///
  /// @param archiveName the sdist's file name, for error messages
  public static PyprojectBuildSystem read(
      SourceTree tree, DiskCacheStore store, String archiveName) {
    Optional<Digest> file = tree.findFile(PYPROJECT);
    if (file.isPresent()) {
      return read(file.get(), store, archiveName);
    }
    if (tree.findFile("setup.py").isEmpty() && tree.findFile("setup.cfg").isEmpty()) {
      throw invalidProject(
          archiveName, "", "holds neither pyproject.toml nor setup.py: not a Python source");
    }
    return LEGACY;
  }

  /// Reads the `[build-system]` table of a project in a local checkout.
  ///
  /// @param subdirectory the project's path relative to the root of the checkout
  /// @param displayPath the project's path as shown in error messages
  public static PyprojectBuildSystem readFromCheckout(
      SourceTree files, String subdirectory, DiskCacheStore store, Path displayPath) {
    try {
      return files
          .findFile(subdirectory.isEmpty() ? PYPROJECT : subdirectory + "/" + PYPROJECT)
          .map(file -> read(file, store, ""))
          .orElse(LEGACY);
    } catch (AsamanException e) {
      throw e.problem() instanceof Problem.BadArchive(_, String location, String message, _)
          ? new AsamanException(
              invalidProject(displayPath.resolve(location).normalize().toString(), "", message)
                  .problem(),
              e)
          : e;
    }
  }

  private static PyprojectBuildSystem read(Digest file, DiskCacheStore store, String archiveName) {
    if (file.size() > MAX_FILE_BYTES) {
      throw invalidProject(
          archiveName, PYPROJECT, "is larger than " + (MAX_FILE_BYTES >> 20) + " MiB");
    }
    String text =
        TextDecoder.tryDecodeUtf8(store.read(file))
            .orElseThrow(() -> invalidProject(archiveName, PYPROJECT, "is not UTF-8"));
    try {
      return parse(TomlTableReader.parse(PYPROJECT, text));
    } catch (AsamanException e) {
      throw e.problem()
              instanceof Problem.InvalidInput(var _, int line, int column, Message message)
          ? invalidProject(
              archiveName, PYPROJECT + ":" + line + ":" + column, message.withoutHints().oneLine())
          : e;
    }
  }

  private static PyprojectBuildSystem parse(TomlTableReader toml) {
    if (!toml.has("build-system")) {
      return LEGACY;
    }
    TomlTableReader table = toml.table("build-system");
    table.rejectUnknownKeys(ALLOWED_KEYS);
    if (!table.has("requires")) {
      throw table.error("requires", "[build-system] has no 'requires'");
    }
    List<Requirement> _ = table.parseEach("requires", Requirement::parse);
    List<String> requires = table.strings("requires");
    List<String> backendPath = parseBackendPath(table);
    if (!table.has("build-backend")) {
      if (!backendPath.isEmpty()) {
        throw table.error("backend-path", "backend-path needs a build-backend");
      }
      return new PyprojectBuildSystem(
          requires, LEGACY.backend(), List.of(), /* canonical= */ false);
    }
    String backend = parseBackend(table, "build-backend");
    return backend.equals(ASAMAN_BACKEND) && backendPath.isEmpty()
        ? parseWrappedBackend(requires, toml)
        : new PyprojectBuildSystem(requires, backend, backendPath, /* canonical= */ false);
  }

  /// Returns the real build backend of a project with `build-backend = "asaman.backend"`.
  ///
  /// `asaman.backend` is a wrapper: it calls the backend named in `[tool.asaman]`, and then
  /// normalizes the wheel. asaman does both steps itself, so the wrapper need not be installed in
  /// the build environment.
  private static PyprojectBuildSystem parseWrappedBackend(
      List<String> requires, TomlTableReader toml) {
    TomlTableReader settings = toml.tableAt("tool.asaman");
    if (!settings.has("backend")) {
      throw toml.error(
          "tool", "[tool.asaman] has no 'backend', which " + ASAMAN_BACKEND + " calls");
    }
    String backend = parseBackend(settings, "backend");
    if (backend.equals(ASAMAN_BACKEND)) {
      throw settings.error("backend", "backend is not the name of another backend");
    }
    return new PyprojectBuildSystem(
        requires.stream()
            .filter(requirement -> !Requirement.parse(requirement).name().equals(ASAMAN_PROJECT))
            .toList(),
        backend,
        parseBackendPath(settings),
        /* canonical= */ true);
  }

  private static String parseBackend(TomlTableReader table, String key) {
    String name = table.string(key);
    if (!name.matches("[\\p{L}_][\\p{L}\\p{N}_.]*(:[\\p{L}_][\\p{L}\\p{N}_.]*)?")) {
      throw table.error(key, "'" + name + "' is not a build backend");
    }
    return name;
  }

  private static List<String> parseBackendPath(TomlTableReader table) {
    List<String> paths = table.strings("backend-path");
    for (String path : paths) {
      if (path.matches("(?s)/.*|.*[\\\\\0].*") || List.of(path.split("/", -1)).contains("..")) {
        throw table.error("backend-path", "backend-path '" + path + "' leads out of the source");
      }
    }
    return paths;
  }

  private static AsamanException invalidProject(String source, String member, String defect) {
    Message explanation =
        Message.of("cannot use " + source)
            .withCause(SentenceFragments.aboutMember(member, defect))
            .withDetail("asaman reads pyproject.toml for the build backend and its dependencies")
            .withHints(
                Hint.of("if this is your project, give it a valid pyproject.toml"),
                Hint.of("otherwise, try another version and report this to its maintainers"));
    return AsamanException.badArchive(source, member, defect, explanation);
  }
}
