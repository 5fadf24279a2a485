package org.asaman.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/// Creates sdists for tests. Each sdist contains its own build backend, so its build needs no
/// downloads.
///
/// The backend writes a real wheel with Python's `zipfile`. That wheel is not reproducible until
/// asaman normalizes it, because its entries are unsorted and have the current time as their
/// timestamp.
public final class SdistBuilder {
  private static final String BACKEND_TEMPLATE =
      """
      import base64, hashlib, os, zipfile

      NAME, VERSION = %s, %s
      BEFORE = ""

      def get_requires_for_build_wheel(config_settings=None):
          return []

      def build_wheel(folder, config_settings=None, metadata_directory=None):
          info = "%%s-%%s.dist-info" %% (NAME, VERSION)
          files = {
              NAME + ".py": open("module.py").read(),
              info + "/METADATA": "Metadata-Version: 2.1\\nName: %%s\\nVersion: %%s\\n" %% (NAME, VERSION),
              info + "/WHEEL": "Wheel-Version: 1.0\\nGenerator: own\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n",
          }
          record = ""
          for path, text in files.items():
              digest = base64.urlsafe_b64encode(hashlib.sha256(text.encode()).digest()).rstrip(b"=").decode()
              record += "%%s,sha256=%%s,%%d\\n" %% (path, digest, len(text.encode()))
          files[info + "/RECORD"] = record + info + "/RECORD,,\\n"
          wheel = "%%s-%%s-py3-none-any.whl" %% (NAME, VERSION)
          with zipfile.ZipFile(os.path.join(folder, wheel), "w") as archive:
              for path, text in reversed(list(files.items())):
                  archive.writestr(path, text)
          return wheel
      """;

  private final String name;
  private final String version;
  private final Map<String, String> files = new TreeMap<>();

  public SdistBuilder(String name, String version) {
    this.name = name;
    this.version = version;
    files.put("PKG-INFO", "Metadata-Version: 2.1\nName: " + name + "\nVersion: " + version + "\n");
    files.put(
        "pyproject.toml",
        """
        [build-system]
        requires = []
        build-backend = "own"
        backend-path = ["backend"]
        """);
    files.put("backend/own.py", BACKEND_TEMPLATE.formatted("'" + name + "'", "'" + version + "'"));
    files.put("module.py", "answer = 42\n");
  }

  /// Adds a file to the sdist, or replaces an existing one.
  public SdistBuilder file(String path, String content) {
    files.put(path, content);
    return this;
  }

  /// Makes the backend compile `cSource` into `_fast.so`, and give the wheel the platform tag
  /// `tag`.
  public SdistBuilder withCExtension(String cSource, String tag) {
    String compilingBackend =
        files
            .get("backend/own.py")
            .replace("py3-none-any", tag)
            .replace("text.encode()", "text")
            .replace(
                "record = \"\"",
                """
                record = ""
                    files = {path: text.encode() for path, text in files.items()}
                    os.system("gcc -shared -o _fast.so _fast.c")
                    files["_fast.so"] = open("_fast.so", "rb").read()
                """);
    return file("_fast.c", cSource).file("backend/own.py", compilingBackend);
  }

  /// Appends Python code to the build backend's module.
  public SdistBuilder appendToBackend(String code) {
    files.merge(
        "backend/own.py", code, (existingCode, addedCode) -> existingCode + "\n" + addedCode);
    return this;
  }

  /// Writes the sdist to `<folder>/<name>-<version>.tar.gz` and returns that path.
  public Path write(Path folder) {
    Path archive = folder.resolve(name + "-" + version + ".tar.gz");
    try (TarArchiveOutputStream tar =
        new TarArchiveOutputStream(new GZIPOutputStream(Files.newOutputStream(archive)))) {
      for (var file : files.entrySet()) {
        byte[] content = file.getValue().getBytes(UTF_8);
        TarArchiveEntry entry = new TarArchiveEntry(name + "-" + version + "/" + file.getKey());
        entry.setSize(content.length);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return archive;
  }

  /// Returns the content of each file in the sdist, keyed by path.
  public Map<String, String> files() {
    return new TreeMap<>(files);
  }

  /// Writes the sdist's files into `projectFolder` as a source tree instead of an archive. Also
  /// adds a `build_sdist` hook to the build backend, so that an sdist can be built from that tree.
  public Path writeProject(Path projectFolder) throws IOException {
    for (var file : files.entrySet()) {
      Path path = projectFolder.resolve(file.getKey());
      Files.createDirectories(path.resolveSibling(""));
      Files.writeString(path, file.getValue());
    }
    Files.writeString(
        projectFolder.resolve("backend/own.py"),
        """

        def build_sdist(folder, settings=None):
            import tarfile
            stem = NAME + "-" + VERSION
            with tarfile.open(folder + "/" + stem + ".tar.gz", "w:gz") as archive:
                archive.add(".", stem, filter=lambda one: None if one.name.endswith(".lock") else one)
            return stem + ".tar.gz"
        """,
        StandardOpenOption.APPEND);
    return projectFolder;
  }
}
