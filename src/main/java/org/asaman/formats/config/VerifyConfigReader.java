package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlTableReader;

/// Reads `[tool.asaman.verify]`.
///
/// @param folder where relative paths start
record VerifyConfigReader(Path folder) {
  VerifyConfig read(TomlTableReader table) {
    table.allowOnly(
        Stream.of(VerifyFlag.values())
            .map(VerifyFlag::toString)
            .collect(Collectors.joining(" ", "require allow ", " repositories repository-hosts")),
        "");
    return new VerifyConfig(
        table.parsedIfAny("require", text -> ConfigReader.oneOf(text, ResultLabel.requirable())),
        Stream.of(VerifyFlag.values())
            .filter(one -> table.isTrue(one.toString()))
            .collect(Collectors.toSet()),
        table.tables("allow").stream().map(VerifyConfigReader::exception).toList(),
        new RepositoryConfig(
            repositories(table.tableOrEmpty("repositories")),
            table.parsedAll("repository-hosts", VerifyConfigReader::host)),
        List.of());
  }

  private static VerifyConfig.Allowed exception(TomlTableReader table) {
    if (table.textIfAny("result").equals(Optional.of(ResultLabel.GENERATED.toString()))) {
      return generated(table);
    }
    table.allowOnly("package result sha256 reason", "");
    Optional<Release> release =
        table.text("package").contains("=") || !table.text("result").equals("unknown")
            ? Optional.of(table.parsed("package", Release::parse))
            : Optional.empty();
    return new VerifyConfig.Allowed(
        release.map(Release::name).orElseGet(() -> table.parsed("package", ProjectName::of)),
        release.map(Release::version),
        table.parsed("result", text -> ConfigReader.oneOf(text, ResultLabel.allowable())),
        table.textIfAny("sha256"),
        table.parsed("reason", VerifyConfigReader::reason),
        List.of());
  }

  private static VerifyConfig.Allowed generated(TomlTableReader table) {
    table.allowOnly("package result paths reason", "");
    if (table.text("package").contains("=")) {
      throw table.refuse(
          "package", "generated paths hold for every version", "write only the name");
    }
    List<PathPattern> paths = table.parsedAll("paths", PathPattern::new);
    if (paths.isEmpty()) {
      throw table.refuse("result", "the exception has no 'paths'", "list the generated files");
    }
    return new VerifyConfig.Allowed(
        table.parsed("package", ProjectName::of),
        Optional.empty(),
        ResultLabel.GENERATED,
        Optional.empty(),
        table.parsed("reason", VerifyConfigReader::reason),
        paths);
  }

  private Map<ProjectName, String> repositories(TomlTableReader table) {
    Map<ProjectName, String> repositories = new TreeMap<>();
    for (String key : table.keys()) {
      ProjectName name = table.parsed(key, _ -> ProjectName.of(key));
      if (repositories.put(name, table.parsed(key, this::address)) != null) {
        throw table.refuse(key, name + " has two repositories", "keep one");
      }
    }
    return repositories;
  }

  /// The settings may be a stranger's, so they cannot name one of git's remote helpers.
  private String address(String text) {
    if (text.matches("(https?|ssh|file)://[^-\\s]\\S*|\\w[\\w.-]*@\\w[\\w.-]*:[^-:\\s]\\S*")) {
      return text;
    }
    if (text.isBlank() || text.contains("://") || text.contains("::")) {
      throw new IllegalArgumentException("use a folder, or an https, http, ssh or file URL");
    }
    return folder.resolve(text).toAbsolutePath().normalize().toString();
  }

  private static String host(String text) {
    if (!text.matches("[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?")) {
      throw new IllegalArgumentException("write a host name such as git.example.org");
    }
    return text.toLowerCase(Locale.ROOT);
  }

  static String reason(String text) {
    if (!VerifyConfig.isReason(text)) {
      throw new IllegalArgumentException("say why you accept it");
    }
    return text;
  }
}
