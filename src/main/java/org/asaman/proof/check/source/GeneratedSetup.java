package org.asaman.proof.check.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.check.content.BuildFiles;
import org.asaman.proof.check.content.DeclaredEntryPoints;
import org.asaman.proof.check.content.FilePaths;
import org.asaman.proof.check.content.SdistFiles;

/// Checks the `setup.py` that older versions of Poetry and flit add. It may only pass constants to
/// `setup()`.
record GeneratedSetup(Release release, SdistFiles sdist, GeneratedMetadata metadata) {
  private static final String KEYS =
      "(?:name|version|description|long_description|author|author_email|maintainer|maintainer_email|url|packages|package_data|package_dir|py_modules|modules|install_requires|extras_require|entry_points|python_requires)";

  private static final String LIST = "\\[(?:\\$(?:,|(?=])))*+]";

  /// With `$` for each string.
  private static final Pattern SHAPE =
      Pattern.compile(
          "from(?:setuptools|distutils\\.core)importsetup(?:"
              + KEYS
              + "=(?:"
              + LIST
              + "|\\{(?:\\$:(?:\\$|"
              + LIST
              + "),?)*+}))*+"
              + "(?:setup_kwargs=\\{(?:\\$:(?:\\$|None|"
              + KEYS
              + "),)++}setup\\(\\*\\*setup_kwargs\\)|setup\\((?:"
              + KEYS
              + "=(?:\\$|None|"
              + KEYS
              + "|\\[\\$]),)++\\))");

  private static final Pattern UNSAFE =
      Pattern.compile("\\A(?:.*\n)?.*coding[:=](?! ?utf-8\\s)|\r");

  /// A value that is passed under another name would escape the checks.
  private static final Pattern INDIRECT =
      Pattern.compile(
          "(install_requires|extras_require|entry_points|package_dir)(?:['\"]:|=)(?!\\1,|[\\[{])|install_requires=\\{");

  boolean explains(byte[] content) {
    String text = new String(content, UTF_8).replace("\r\n", "\n");
    List<String> tokens = PythonTokens.of(text);
    String shape =
        tokens.stream()
            .map(token -> PythonTokens.isString(token) ? "$" : token.strip())
            .collect(Collectors.joining());
    return sdist.buildFiles().uses("poetry|flit")
        && !UNSAFE.matcher(text).find()
        && SHAPE.matcher(shape).matches()
        && tokens.stream()
            .noneMatch(token -> token.startsWith("'" + "''") || token.startsWith("\"\"\""))
        && hasKnownKeys(tokens)
        && !INDIRECT.matcher(String.join("", tokens).replaceAll("\\s", "")).find()
        && strings(tokens, "install_requires|extras_require").allMatch(metadata::mayRequire)
        && strings(tokens, "entry_points").allMatch(metadata::mayDefine)
        && strings(tokens, "package_dir").allMatch(this::isDeclaredFolder)
        && declaresNothingNew(sdist.buildFiles())
        && strings(tokens, "version")
            .allMatch(version -> Version.tryParse(version).equals(Optional.of(release.version())));
  }

  /// The comparison with the wheel searches this file's text for settings, also in strings and
  /// comments.
  private boolean declaresNothingNew(BuildFiles build) {
    List<String> folders = build.setupValues("package_dir");
    return DeclaredEntryPoints.declared(build).equals(DeclaredEntryPoints.ofProject(build))
        && build.setupValues("scripts").isEmpty()
        && build.setupValues("data_files").isEmpty()
        && IntStream.range(0, folders.size() / 2)
            .allMatch(i -> isDeclaredFolder(folders.get(2 * i + 1)));
  }

  private boolean isDeclaredFolder(String folder) {
    String top = FilePaths.normal(folder).split("/", 2)[0];
    return top.isEmpty()
        || top.equals("src")
        || sdist.buildFiles().projectMentions(top)
        || sdist.buildFiles().projectMentions(folder);
  }

  private static boolean hasKnownKeys(List<String> tokens) {
    int start = tokens.indexOf("setup_kwargs");
    return start < 0
        || IntStream.range(start, tokens.size())
            .filter(i -> tokens.get(i).equals(":"))
            .allMatch(i -> PythonTokens.unquoted(tokens.get(i - 1)).matches(KEYS));
  }

  private static Stream<String> strings(List<String> tokens, String names) {
    return PythonTokens.stringsOf(tokens, name -> name.matches(names)).stream();
  }
}
