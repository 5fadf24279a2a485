package org.asaman.proof.check.content;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.FileRole;

/// The files that build tools write from a fixed template.
record Templates(
    WheelName name, WheelFiles wheel, SdistFiles sdist, Layout layout, NativeFiles natives) {
  private static final int MOST_BYTES = 64 << 10;
  private static final Pattern MATURIN =
      Pattern.compile(
          "from \\.(\\w+) import \\*\n\n__doc__ = \\1\\.__doc__(\nif hasattr\\(\\1, \"__all__\"\\):\n {4}__all__ = \\1\\.__all__)?\n?");

  /// Whether a file that the source distribution lacks is one of them.
  boolean explains(String path) {
    return wheel
        .bytes(path, MOST_BYTES)
        .filter(content -> explains(Layout.installed(path), content))
        .isPresent();
  }

  private boolean explains(String path, byte[] content) {
    String text = Content.text(content).replace("\r\n", "\n");
    String file = FilePaths.name(path);
    if (path.equals(file) && file.endsWith("-nspkg.pth")) {
      return isNamespaceLoader(text);
    }
    if (path.equals(file) && file.endsWith(".pth")) {
      return isWrittenBySetup(file, text);
    }
    if (natives.isLibrary(path)) {
      return file.matches("\\.load-order-.*\\d")
          && text.lines()
              .allMatch(line ->
                  line.matches("(?i)[\\w.+-]+\\.dll") && wheel.has(FilePaths.folder(path) + line));
    }
    return layout.owns(path)
        && !hidesAnother(path)
        && switch (file) {
          case "py.typed", ".gitkeep", ".keep" -> text.isEmpty();
          case "__init__.py" ->
              (sdist.buildFiles().uses("maturin")
                      && MATURIN.matcher(text).matches()
                      && ("/" + path)
                          .endsWith("/" + MATURIN.matcher(text).replaceFirst("$1") + "/" + file))
                  || LoaderPatch.explains(content, new byte[0], name.name());
          default -> isVersionFile(path, content);
        };
  }

  /// A package wins over a module of its name, and any `NAME.egg-info` folder is a distribution.
  private boolean hidesAnother(String installed) {
    if (!FilePaths.name(installed).equals("__init__.py")) {
      return installed.matches("(?s)[^/]*\\.[^/]*/.*");
    }
    String folder = FilePaths.normal(FilePaths.folder(installed));
    return folder.contains(".")
        || wheel
            .paths()
            .map(Layout::installed)
            .anyMatch(
                Pattern.compile(Pattern.quote(folder) + "(\\.[^/]+)?\\.(py|so|pyd)")
                    .asMatchPredicate());
  }

  /// The settings must name the file, or it could shadow another module. Outside Python, `#` need
  /// not start a comment.
  boolean isVersionFile(String installed, byte[] content) {
    BuildFiles build = sdist.buildFiles();
    return !FileRole.runsAtStart(installed)
        && (build.mentions(installed)
            || layout.source(installed).filter(build::mentions).isPresent())
        && (installed.endsWith(".py") || !Content.text(content).contains("#"))
        && VersionFile.states(content, name.version());
  }

  /// setuptools writes one line for each namespace package.
  private boolean isNamespaceLoader(String text) {
    Set<String> known = new HashSet<>();
    for (String namespace :
        sdist
            .buildFiles()
            .eggInfo("namespace_packages.txt")
            .lines()
            .filter(line -> line.matches("[\\w.]+"))
            .toList()) {
      int dot = namespace.lastIndexOf('.');
      String line =
          ("import sys, types, os;p = os.path.join(sys._getframe(1).f_locals['sitedir'], *(PARTS));importlib = __import__('importlib.util');__import__('importlib.machinery');"
                      + "m = sys.modules.setdefault(@, importlib.util.module_from_spec(importlib.machinery.PathFinder.find_spec(@, [os.path.dirname(p)])));"
                      + "m = m or sys.modules.setdefault(@, types.ModuleType(@));mp = (m or []) and m.__dict__.setdefault('__path__',[]);(p not in mp) and mp.append(p)")
                  .replace("PARTS", "'" + namespace.replace(".", "', '") + (dot < 0 ? "'," : "'"))
                  .replace("@", "'" + namespace + "'")
              + (dot < 0
                  ? ""
                  : ";m and setattr(sys.modules['%s'], '%s', m)"
                      .formatted(namespace.substring(0, dot), namespace.substring(dot + 1)));
      known.add(line);
      known.add(
          line.replace("os;p", "os;has_mfs = sys.version_info > (3, 5);p")
              .replace("__import__", "has_mfs and __import__")
              .replace("m = sys", "m = has_mfs and sys"));
    }
    return !known.isEmpty() && text.lines().allMatch(known::contains);
  }

  /// The `setup.py` of setuptools spells out a `.pth` file, and joins its lines.
  private boolean isWrittenBySetup(String file, String text) {
    String script = sdist.settings("setup.py");
    return BuildFiles.groups("_pth_name = '([\\w-]+)'", script)
            .anyMatch(stem -> file.equals(stem + ".pth"))
        && BuildFiles.groups("_pth_contents = [\\s\\w.(]{0,200}\"{3}([^\"\\\\]+)\"{3}", script)
            .anyMatch(lines ->
                lines
                    .stripIndent()
                    .stripLeading()
                    .replace("\n", "; ")
                    .strip()
                    .equals(text.strip()));
  }
}
