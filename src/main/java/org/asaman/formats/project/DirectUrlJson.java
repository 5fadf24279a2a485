package org.asaman.formats.project;

import java.util.Optional;
import org.asaman.formats.requirements.GitSource;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.UrlOrPathRequirement;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Reads and writes `direct_url.json` (PEP 610), where installers store the origin of a package.
public final class DirectUrlJson {
  public static final String FILE_NAME = "direct_url.json";

  private DirectUrlJson() {}

  /// Returns the local folder that a package was installed from. Returns empty for any other
  /// origin, or for invalid JSON.
  public static Optional<UrlOrPathRequirement> parseSourceFolder(byte[] content, ProjectName name) {
    try {
      JsonNode json = JsonMapper.shared().readTree(content);
      return Optional.of(json.path("url").asString(""))
          .filter(url -> url.startsWith("file:") && json.has("dir_info"))
          .map(url ->
              new UrlOrPathRequirement(
                  Optional.of(name),
                  url,
                  json.at("/dir_info/editable").asBoolean(false),
                  Optional.empty()));
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  /// Returns the `direct_url.json` for a git or URL requirement, without credentials. Returns empty
  /// for other requirements.
  public static Optional<String> render(RequirementLine requirement) {
    ObjectNode json = JsonMapper.shared().createObjectNode();
    switch (requirement.target()) {
      case RequirementTarget.Git(_, _, _, GitSource source) -> {
        json.put("url", stripCredentials(source.repositoryUrl()));
        ObjectNode vcsInfo =
            json.putObject("vcs_info").put("vcs", "git").put("commit_id", source.commit());
        source.revision().ifPresent(revision -> vcsInfo.put("requested_revision", revision));
        if (!source.subdirectory().isEmpty()) {
          json.put("subdirectory", source.subdirectory());
        }
      }
      case RequirementTarget.Url url -> {
        json.put("url", stripCredentials(url.uri().toString())).putObject("archive_info");
        if (!url.subdirectory().isEmpty()) {
          json.put("subdirectory", url.subdirectory());
        }
      }
      default -> {
        return Optional.empty();
      }
    }
    return Optional.of(json.toString());
  }

  private static String stripCredentials(String url) {
    return url.replaceFirst("://(?!git@)[^/]*@", "://");
  }
}
