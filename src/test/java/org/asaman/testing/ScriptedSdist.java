package org.asaman.testing;

import java.nio.file.Path;

/// A test sdist that builds the same wheel every time, unless the Python code in `buildScript`
/// makes the wheel vary.
///
/// The sdist's build backend requests the build dependency `Other_Name`. Like flit, it does not
/// normalize that name. The dependency is never installed, because its environment marker is always
/// false.
///
/// @param buildScript Python code that runs during the build. It can add file contents to the dict
///   `files` and permissions to the dict `modes`, both keyed by path in the wheel.
public record ScriptedSdist(String name, String buildScript) {
  private static final String BACKEND_TEMPLATE =
      """
      import base64, getpass, hashlib, json, locale, os, pwd, random, socket, sys, tempfile, time, uuid, zipfile

      def get_requires_for_build_wheel(config_settings=None):
          return ["Other_Name >= 2.0 ; extra == 'all'"]

      def trouble(files, modes):
          pass
      %2$s

      def build_wheel(folder, config_settings=None, metadata_directory=None):
          name, info = "%1$s", "%1$s-1.0.dist-info"
          files, modes = {name + "/__init__.py": "answer = 42\\n"}, {}
          trouble(files, modes)
          files[info + "/METADATA"] = "Metadata-Version: 2.1\\nName: %1$s\\nVersion: 1.0\\n"
          files[info + "/WHEEL"] = "Wheel-Version: 1.0\\nGenerator: own\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n"
          record = ""
          for path, text in files.items():
              digest = base64.urlsafe_b64encode(hashlib.sha256(text.encode()).digest()).rstrip(b"=").decode()
              record += "%%s,sha256=%%s,%%d\\n" %% (path, digest, len(text.encode()))
          files[info + "/RECORD"] = record + info + "/RECORD,,\\n"
          wheel = name + "-1.0-py3-none-any.whl"
          with zipfile.ZipFile(os.path.join(folder, wheel), "w") as archive:
              for path, text in files.items():
                  member = zipfile.ZipInfo(path, (2020, 2, 2, 0, 0, 0))
                  member.external_attr = (0o100000 | modes.get(path, 0o644)) << 16
                  archive.writestr(member, text)
          return wheel
      """;

  /// Writes the sdist into `folder` and returns its path.
  public Path write(Path folder) {
    SdistBuilder sdist = new SdistBuilder(name, "1.0");
    for (String file : new String[] {"b", "a", "d", "c", "e"}) {
      sdist.file("data/" + file, file);
    }
    return sdist
        .file("backend/own.py", BACKEND_TEMPLATE.formatted(name, buildScript.indent(4)))
        .write(folder);
  }

  /// Writes the sdist with a backend that requests `requirement` as a build dependency, and returns
  /// its path.
  public Path writeWithBuildDependency(String requirement, Path folder) {
    String backend =
        BACKEND_TEMPLATE
            .formatted(name, buildScript.indent(4))
            .replaceFirst("Other_Name[^\"]*", requirement);
    return new SdistBuilder(name, "1.0").file("backend/own.py", backend).write(folder);
  }
}
