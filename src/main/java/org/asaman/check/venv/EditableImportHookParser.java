package org.asaman.check.venv;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.digest.Digest;

/// Parses the import hook that an editable install uses to redirect imports to the project's files.
/// Supports the hooks of setuptools and of the `editables` library (used by hatchling and
/// pdm-backend).
final class EditableImportHookParser {
  /// The SHA-256 hashes of the import hook that each known setuptools version generates for an
  /// editable install. The project's name and paths are replaced with `?` before hashing.
  private static final Set<String> SETUPTOOLS_TEMPLATE_HASHES =
      Set.of(
          "0aad4c8ff149d632f2b804c365a4ab7f28a8da2fdc3d7b7d12f0328aca5fdf6c", // setuptools 64.0
          // setuptools 65.5-68.0
          "c89756dd2607d6d858a5bd4ffc4231a436a3accdae92c485c797b83bf094823b",
          "056086d07ef42d8d2cca6c9a0ec2832cf45a744d7c40e435f1a143c670313c05", // setuptools 68.1
          // setuptools 68.2-69.5
          "b9cd210d1d96ffda71d309ac88138969697505e25b906242b38bf14615be8408",
          "4ab8665db070fb117420be9af29eb25fa326390f19c5b84a8afb2946513e0efd", // setuptools 70.3
          // setuptools 75.3-84.2
          "3e35b814c2f02b650d23346c6f1adf99e47a964147a706a2daf554ce815295b0");

  /// Matches a Python string literal as `repr` writes it. The only escape sequence allowed is a
  /// doubled backslash.
  private static final String STRING_LITERAL_REGEX =
      "(?:'(?:[^'\\\\\\p{Cc}]++|\\\\\\\\)++'|\"(?:[^\"\\\\\\p{Cc}]++|\\\\\\\\)++\")";

  private static final Pattern SETUPTOOLS_VARIABLES_PATTERN =
      compileWithStringLiterals(
          "\nMAPPING(?:\\Q: dict[str, str]\\E)? = (?<mapping>\\{(?:@: @(?:, |(?=})))*+})"
              + "\nNAMESPACES(?:\\Q: dict[str, list[str]]\\E)? = (?<namespaces>\\{(?:@: \\[(?:@(?:, |(?=])))*+](?:, |(?=})))*+})"
              + "\nPATH_PLACEHOLDER = (?<name>'__editable__[\\w.+!-]++')");

  private static final Pattern EDITABLES_HOOK_PATTERN =
      compileWithStringLiterals(
          "from editables\\.redirector import RedirectingFinder as F\nF\\.install\\(\\)(?:\nF\\.map_module\\(@, @\\))*+\n?");

  /// Captures each path in an editable install's import hook as group 1, such as `'/src/pkg'` in
  /// `{'pkg': '/src/pkg'}`. In the pattern, `@` stands for a Python string literal.
  private static final Pattern TARGET_PATH_PATTERN = compileWithStringLiterals("\\(@|@:|(@)");

  private EditableImportHookParser() {}

  /// Compiles a regex in which each `@` stands for a Python string literal.
  private static Pattern compileWithStringLiterals(String pattern) {
    return Pattern.compile(pattern.replace("@", STRING_LITERAL_REGEX));
  }

  /// Returns the paths to which an editable install's import hook redirects imports. Returns empty
  /// unless `source` is an unmodified hook from setuptools or `editables`.
  static Optional<List<String>> parseTargetPaths(String source) {
    // Reject hooks for sitecustomize and usercustomize, which Python imports at every startup.
    if (source.contains("sitecustomize") || source.contains("usercustomize")) {
      return Optional.empty();
    }
    if (EDITABLES_HOOK_PATTERN.matcher(source).matches()) {
      return Optional.of(extractPaths(source));
    }
    Matcher variables = SETUPTOOLS_VARIABLES_PATTERN.matcher(source);
    if (!variables.find()) {
      return Optional.empty();
    }
    StringBuilder template = new StringBuilder(source);
    for (String groupName : List.of("name", "namespaces", "mapping")) {
      template.replace(variables.start(groupName), variables.end(groupName), "?");
    }
    return SETUPTOOLS_TEMPLATE_HASHES.contains(Digest.ofUtf8(template.toString()).hash())
        ? Optional.of(extractPaths(variables.group("mapping") + variables.group("namespaces")))
        : Optional.empty();
  }

  private static List<String> extractPaths(String code) {
    // The pattern also matches module names, in order to skip them. Group 1 is null for those
    // matches.
    return TARGET_PATH_PATTERN
        .matcher(code)
        .results()
        .map(match -> match.group(1))
        .filter(Objects::nonNull)
        .map(literal -> literal.substring(1, literal.length() - 1).replace("\\\\", "\\"))
        .toList();
  }
}
