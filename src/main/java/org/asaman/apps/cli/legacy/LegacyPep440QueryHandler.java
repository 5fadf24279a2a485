package org.asaman.apps.cli.legacy;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelBuildTag;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// The answers of `asaman debug pep440`, to compare with those of Python's `packaging`.
public final class LegacyPep440QueryHandler {
  private final JsonMapper json =
      JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  /// Answers one line of JSON with `{"ok": …}` or `{"error": "…"}`.
  public String answer(String question) {
    ObjectNode answer = json.createObjectNode();
    try {
      answer.set("ok", result(json.readTree(question)));
    } catch (IllegalArgumentException | JacksonException e) {
      answer.put("error", String.valueOf(e.getMessage()));
    }
    return json.writeValueAsString(answer);
  }

  private JsonNode result(JsonNode question) {
    return switch (text(question, "op")) {
      case "version" -> json.valueToTree(Version.parse(text(question, "v")).toString());
      case "compare" -> json.valueToTree(compare(text(question, "a"), text(question, "b")));
      case "match" ->
          json.valueToTree(
              VersionSpecifierSet.parse(text(question, "spec")).contains(text(question, "v")));
      case "pick" -> json.valueToTree(pick(question).orElse(null));
      case "spec" -> {
        VersionSpecifierSet.parse(text(question, "s"));
        yield json.valueToTree(true);
      }
      case "marker" -> json.valueToTree(evaluate(question));
      case "requirement" -> requirement(Requirement.parse(text(question, "r")));
      case "name" -> json.valueToTree(ProjectName.normalize(text(question, "n")));
      case "wheel" -> wheel(WheelName.parse(text(question, "f")));
      default -> throw new IllegalArgumentException("unknown op " + question.path("op"));
    };
  }

  private static String text(JsonNode question, String field) {
    return question
        .path(field)
        .stringValueOpt()
        .orElseThrow(
            () -> new IllegalArgumentException("the question has no text '" + field + "'"));
  }

  private static int compare(String a, String b) {
    return Integer.signum(Version.parse(a).compareTo(Version.parse(b)));
  }

  private static Optional<String> pick(JsonNode question) {
    List<String> versions = question.path("vs").valueStream().map(JsonNode::asString).toList();
    return VersionSpecifierSet.parse(text(question, "spec"))
        .selectNewestString(versions, PrereleaseMode.IF_NEEDED);
  }

  private static boolean evaluate(JsonNode question) {
    Map<String, String> environment = new HashMap<>();
    Map<String, Set<String>> sets = new HashMap<>();
    question
        .path("env")
        .forEachEntry((name, value) -> {
          if (value.isArray()) {
            Set<String> members = new HashSet<>();
            value.forEach(member -> members.add(member.asString()));
            sets.put(name, members);
          } else {
            environment.put(name, value.asString());
          }
        });
    return Marker.parse(text(question, "m")).evaluate(environment, sets);
  }

  private ObjectNode requirement(Requirement requirement) {
    ObjectNode out = json.createObjectNode();
    out.put("name", requirement.name().value());
    out.set("extras", json.valueToTree(requirement.extras()));
    out.put("specifier", requirement.specifier().toString());
    out.put("marker", requirement.marker().map(Marker::toString).orElse(null));
    out.put("url", requirement.url().orElse(null));
    return out;
  }

  private ObjectNode wheel(WheelName wheel) {
    ObjectNode out = json.createObjectNode();
    out.put("name", wheel.name().value());
    out.put("version", wheel.version().toString());
    out.put("build", wheel.build().map(WheelBuildTag::toString).orElse(""));
    out.set("tags", json.valueToTree(wheel.tags().stream().map(WheelTag::toString).toList()));
    return out;
  }
}
