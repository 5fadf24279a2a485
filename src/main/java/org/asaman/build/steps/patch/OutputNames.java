package org.asaman.build.steps.patch;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.host.sdist.SourceTree;

/// Finds the files of a wheel whose names suggest that they were generated from a source file, such
/// as `app.min.js` from `app.js`.
record OutputNames(WheelFiles wheel, SourceTree source) {
  private static final Set<String> TEMPLATE_EXTENSIONS =
      Set.of(".in", ".j2", ".jinja", ".jinja2", ".tpl", ".tmpl", ".template");
  private static final String COMPRESSED_REGEX = "(\\.(gz|br|bz2|xz|lzma|zst|zip))";

  /// Matches the infix that a minifier or bundler adds to a file name, such as `.min` in
  /// `app.min.js`, or a content hash.
  private static final String VARIANT_REGEX =
      "([.-](min|minified|bundle|pack|prod|umd|esm|[0-9a-f]{6,}))";

  List<String> findOutputs(String path) {
    String name = ArchiveMemberPaths.fileName(path);
    Pattern pattern = outputPattern(name);
    List<String> outputs =
        wheel
            .installedFiles()
            .filter(file -> pattern.matcher(ArchiveMemberPaths.fileName(file)).matches())
            .toList();
    Optional<String> copy = wheel.findCopy(path, source);
    // Accept outputs in any directory, such as `dist`, if the source's name is unique and all
    // outputs are in one directory. Do not do this for a template that the wheel installs, such as
    // `models.py.j2`: it is usually rendered by the package's users, not by the build.
    boolean isInstalledTemplate =
        copy.isPresent() && TEMPLATE_EXTENSIONS.stream().anyMatch(name::endsWith);
    boolean hasUniqueName =
        source.entries().keySet().stream()
                .map(ArchiveMemberPaths::fileName)
                .filter(name::equals)
                .count()
            == 1;
    if (!isInstalledTemplate
        && hasUniqueName
        && outputs.stream().map(ArchiveMemberPaths::parent).distinct().count() == 1) {
      return outputs;
    }
    String location = "/" + copy.map(file -> WheelPath.of(file).installedPath()).orElse(path);
    return outputs.stream()
        .filter(file ->
            location.endsWith(
                ("/" + WheelPath.of(file).installedPath()).replaceFirst("(__pycache__/)?[^/]*$", "")
                    + name))
        .toList();
  }

  private static Pattern outputPattern(String name) {
    int dot = name.contains(".") ? name.lastIndexOf('.') : name.length();
    String extension = name.substring(dot);
    String outputSuffix =
        switch (extension) {
          case String _ when TEMPLATE_EXTENSIONS.contains(extension) -> "";
          case ".py" -> "(\\.[\\w-]+){0,2}\\.py[co]";
          case ".ts", ".tsx", ".jsx", ".coffee" -> VARIANT_REGEX + "*\\.[cm]?js";
          case ".scss", ".sass", ".less" -> VARIANT_REGEX + "*\\.css";
          case ".po" -> "\\.mo";
          case ".proto" -> "_pb2\\.py";
          case ".java" -> "\\.(class|jar)";
          default -> VARIANT_REGEX + "+" + Pattern.quote(extension);
        };
    return Pattern.compile(
        Pattern.quote(name)
            + COMPRESSED_REGEX
            + "|"
            + Pattern.quote(name.substring(0, dot))
            + outputSuffix
            + COMPRESSED_REGEX
            + "?");
  }
}
