package org.asaman.proof.check.installed;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.digest.Digest;

/// Reads the module with which an editable install maps imports to a project's files. It knows
/// those of setuptools, and of the library `editables`, which hatchling and pdm-backend use.
final class EditableImportHookParser {
  /// The SHA-256 of setuptools' module with `?` for each of its three values, and the versions that
  /// write it.
  private static final Set<String> SETUPTOOLS_TEMPLATE_HASHES =
      Set.of(
          "0aad4c8ff149d632f2b804c365a4ab7f28a8da2fdc3d7b7d12f0328aca5fdf6c", // 64.0
          "c89756dd2607d6d858a5bd4ffc4231a436a3accdae92c485c797b83bf094823b", // 65.5 to 68.0
          "056086d07ef42d8d2cca6c9a0ec2832cf45a744d7c40e435f1a143c670313c05", // 68.1
          "b9cd210d1d96ffda71d309ac88138969697505e25b906242b38bf14615be8408", // 68.2 to 69.5
          "4ab8665db070fb117420be9af29eb25fa326390f19c5b84a8afb2946513e0efd", // 70.3
          "3e35b814c2f02b650d23346c6f1adf99e47a964147a706a2daf554ce815295b0"); // 75.3 to 84.2

  /// As `repr` writes it, with no escape but that of a backslash.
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

  /// Skips each name of a module, and captures each path.
  private static final Pattern TARGET_PATH_PATTERN = compileWithStringLiterals("\\(@|@:|(@)");

  private EditableImportHookParser() {}

  private static Pattern compileWithStringLiterals(String pattern) {
    return Pattern.compile(pattern.replace("@", STRING_LITERAL_REGEX));
  }

  /// The paths that a module imports from; empty if it has any other code.
  static Optional<List<String>> parseTargetPaths(String source) {
    // Python imports these at every start.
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
    return TARGET_PATH_PATTERN
        .matcher(code)
        .results()
        .map(match -> match.group(1))
        .filter(Objects::nonNull)
        .map(literal -> literal.substring(1, literal.length() - 1).replace("\\\\", "\\"))
        .toList();
  }
}
