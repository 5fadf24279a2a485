package org.asaman.formats.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.DependencyCooldown;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlTableReader;

/// Parses and validates the `[tool.asaman.verify]` table.
///
/// @param folder the folder against which relative paths are resolved
record VerificationConfigReader(Path folder) {
  /// Reads the `verify` table. Also reads `check-updates` from the `sync` tables, because a
  /// project's first `asaman sync` writes it there.
  VerificationConfig read(TomlTableReader table, TomlTableReader syncTables) {
    table.rejectUnknownKeys(
        Stream.of(BooleanVerificationSetting.values())
            .map(BooleanVerificationSetting::toString)
            .collect(
                Collectors.joining(
                    " ", "require allow cooldown ", " repositories repository-hosts")));
    String updateCheckKey = BooleanVerificationSetting.CHECK_UPDATES.toString();
    Set<Boolean> updateChoices =
        Stream.concat(Stream.of(table), syncTables.keys().stream().map(syncTables::table))
            .filter(candidate -> candidate.has(updateCheckKey))
            .map(candidate -> candidate.isTrue(updateCheckKey))
            .collect(Collectors.toSet());
    return new VerificationConfig(
        table.parseOptional(
            "require",
            text -> ConfigReader.parseChoice(text, VerificationResultLabel.validForRequire())),
        Stream.of(BooleanVerificationSetting.values())
            .filter(flag ->
                flag == BooleanVerificationSetting.CHECK_UPDATES
                    ? updateChoices.contains(true)
                    : table.isTrue(flag.toString()))
            .collect(Collectors.toSet()),
        updateChoices.contains(false),
        Optional.of("cooldown")
            .filter(table::has)
            .map(key ->
                table.parseValue(
                    key,
                    table.isBoolean(key) ? String.valueOf(table.isTrue(key)) : table.string(key),
                    VerificationConfigReader::parseCooldown)),
        table.tables("allow").stream().map(VerificationConfigReader::parseAllowEntry).toList(),
        new GitRepositoryConfig(
            parseRepositories(table.tableOrEmpty("repositories")),
            table.parseEach("repository-hosts", VerificationConfigReader::parseHost)),
        List.of());
  }

  private static Duration parseCooldown(String text) {
    return text.equals("false")
        ? Duration.ZERO
        : DependencyCooldown.parseDuration(text)
            .orElseThrow(() ->
                new IllegalArgumentException("expected a duration such as \"7 days\", or false"));
  }

  private static VerificationConfig.AllowEntry parseAllowEntry(TomlTableReader table) {
    if (table
        .optionalString("result")
        .equals(Optional.of(VerificationResultLabel.GENERATED.toString()))) {
      return parseGeneratedPathsEntry(table);
    }
    table.rejectUnknownKeys("package result sha256 reason");
    Optional<Release> release =
        table.string("package").contains("=") || !table.string("result").equals("unknown")
            ? Optional.of(table.parseRequired("package", Release::parse))
            : Optional.empty();
    return new VerificationConfig.AllowEntry(
        release.map(Release::name).orElseGet(() -> table.parseRequired("package", ProjectName::of)),
        release.map(Release::version),
        table.parseRequired(
            "result",
            text -> ConfigReader.parseChoice(text, VerificationResultLabel.validForAllow())),
        table.optionalString("sha256"),
        table.parseRequired("reason", VerificationConfigReader::validateReason),
        List.of());
  }

  private static VerificationConfig.AllowEntry parseGeneratedPathsEntry(TomlTableReader table) {
    table.rejectUnknownKeys("package result paths reason");
    if (table.string("package").contains("=")) {
      throw table.error(
          "package",
          "an `allow` entry for generated files cannot name a version",
          Hint.of("remove the version from `package`"));
    }
    List<PathGlob> paths = table.parseEach("paths", PathGlob::new);
    if (paths.isEmpty()) {
      throw table.error(
          "result",
          "the `allow` entry for generated files has no `paths`",
          Hint.of("list the generated files, as in `paths = [\"src/*.c\"]`"));
    }
    return new VerificationConfig.AllowEntry(
        table.parseRequired("package", ProjectName::of),
        Optional.empty(),
        VerificationResultLabel.GENERATED,
        Optional.empty(),
        table.parseRequired("reason", VerificationConfigReader::validateReason),
        paths);
  }

  private Map<ProjectName, String> parseRepositories(TomlTableReader table) {
    Map<ProjectName, String> repositories = new TreeMap<>();
    for (String key : table.keys()) {
      ProjectName name = table.parseRequired(key, _ -> ProjectName.of(key));
      if (repositories.put(name, table.parseRequired(key, this::parseRepositoryLocation)) != null) {
        throw table.error(
            key, name + " is listed twice in `repositories`", Hint.of("remove one of the entries"));
      }
    }
    return repositories;
  }

  /// Returns a repository URL unchanged, or a folder as an absolute path. Rejects git remote
  /// helpers such as `ext::`, because the settings may be untrusted.
  private String parseRepositoryLocation(String text) {
    if (text.matches("(https?|ssh|file)://[^-\\s]\\S*|\\w[\\w.-]*@\\w[\\w.-]*:[^-:\\s]\\S*")) {
      return text;
    }
    if (text.isBlank() || text.contains("://") || text.contains("::")) {
      throw new IllegalArgumentException(
          "expected a directory, or an https, http, ssh or file URL");
    }
    return folder.resolve(text).toAbsolutePath().normalize().toString();
  }

  private static String parseHost(String text) {
    if (!text.matches("[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?")) {
      throw new IllegalArgumentException(
          "expected a host name such as git.example.org, without `https://` or a path");
    }
    return text.toLowerCase(Locale.ROOT);
  }

  static String validateReason(String text) {
    if (!VerificationConfig.isValidReason(text)) {
      throw new IllegalArgumentException("expected an explanation of why you accept this");
    }
    return text;
  }
}
