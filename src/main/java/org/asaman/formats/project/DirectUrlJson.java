package org.asaman.formats.project;

import java.util.Optional;
import org.asaman.formats.requirements.DirectReference;
import org.asaman.formats.requirements.GitSource;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Reads `direct_url.json` (PEP 610), where installers note the origin of a package.
public final class DirectUrlJson {
  public static final String FILE = "direct_url.json";

  private DirectUrlJson() {}

  /// The folder that a package was installed from; empty for any other origin or an invalid note.
  public static Optional<DirectReference> folder(byte[] content, ProjectName name) {
    try {
      JsonNode note = JsonMapper.shared().readTree(content);
      return Optional.of(note.path("url").asString(""))
          .filter(url -> url.startsWith("file:") && note.has("dir_info"))
          .map(url ->
              new DirectReference(
                  Optional.of(name),
                  url,
                  note.at("/dir_info/editable").asBoolean(false),
                  Optional.empty()));
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  /// The note for a line that names a commit or a URL. It has no login.
  public static Optional<String> of(RequirementLine line) {
    ObjectNode note = JsonMapper.shared().createObjectNode();
    switch (line.target()) {
      case RequirementTarget.Git(_, _, _, GitSource source) -> {
        note.put("url", withoutLogin(source.address()));
        ObjectNode commit =
            note.putObject("vcs_info").put("vcs", "git").put("commit_id", source.commit());
        source.revision().ifPresent(name -> commit.put("requested_revision", name));
        if (!source.directory().isEmpty()) {
          note.put("subdirectory", source.directory());
        }
      }
      case RequirementTarget.Url url ->
          note.put("url", withoutLogin(url.uri().toString())).putObject("archive_info");
      default -> {
        return Optional.empty();
      }
    }
    return Optional.of(note.toString());
  }

  private static String withoutLogin(String address) {
    return address.replaceFirst("://(?!git@)[^/]*@", "://");
  }
}
