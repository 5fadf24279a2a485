package org.asaman.formats.project;

import java.util.Optional;
import org.asaman.formats.requirements.DirectReference;
import org.asaman.formats.requirements.ProjectName;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Reads `direct_url.json` (PEP 610), where installers note the origin of a package.
public final class DirectUrl {
  private DirectUrl() {}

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
}
