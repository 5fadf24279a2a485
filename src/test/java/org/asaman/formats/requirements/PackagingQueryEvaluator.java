package org.asaman.formats.requirements;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.wheel.WheelBuildTag;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Answers JSON queries with asaman's parsers of versions and requirements, so that tests can
/// compare the answers with those of Python's `packaging` library.
final class PackagingQueryEvaluator {
  private final JsonMapper jsonMapper =
      JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  /// Evaluates a JSON query such as `{"op": "version", "v": "1.0"}`. Returns `{"ok": RESULT}` or
  /// `{"error": MESSAGE}`.
  String handleQuery(String query) {
    ObjectNode response = jsonMapper.createObjectNode();
    try {
      response.set("ok", jsonMapper.valueToTree(evaluateQuery(jsonMapper.readTree(query))));
    } catch (IllegalArgumentException | JacksonException e) {
      response.put("error", String.valueOf(e.getMessage()));
    }
    return jsonMapper.writeValueAsString(response);
  }

  private Object evaluateQuery(JsonNode query) {
    return switch (requireStringField(query, "op")) {
      case "version" -> Version.parse(requireStringField(query, "v")).toString();
      case "compare" ->
          compareVersions(requireStringField(query, "a"), requireStringField(query, "b"));
      case "match" ->
          VersionSpecifierSet.parse(requireStringField(query, "spec"))
              .contains(requireStringField(query, "v"));
      case "pick" -> selectNewestVersion(query);
      case "spec" -> {
        VersionSpecifierSet.parse(requireStringField(query, "s"));
        yield true;
      }
      case "marker" -> evaluateMarker(query);
      case "requirement" -> serializeRequirement(Requirement.parse(requireStringField(query, "r")));
      case "name" -> ProjectName.normalize(requireStringField(query, "n"));
      case "wheel" -> serializeWheelName(WheelName.parse(requireStringField(query, "f")));
      default -> throw new IllegalArgumentException("unknown op " + query.path("op"));
    };
  }

  private static String requireStringField(JsonNode query, String field) {
    return query
        .path(field)
        .stringValueOpt()
        .orElseThrow(
            () -> new IllegalArgumentException("the query has no string field '" + field + "'"));
  }

  private static int compareVersions(String leftVersion, String rightVersion) {
    return Integer.signum(Version.parse(leftVersion).compareTo(Version.parse(rightVersion)));
  }

  private static Optional<String> selectNewestVersion(JsonNode query) {
    List<String> versions = query.path("vs").valueStream().map(JsonNode::asString).toList();
    return VersionSpecifierSet.parse(requireStringField(query, "spec"))
        .selectNewestString(versions, PrereleaseMode.IF_NEEDED);
  }

  private static boolean evaluateMarker(JsonNode query) {
    Map<String, String> environment = new HashMap<>();
    Map<String, Set<String>> setValuedVariables = new HashMap<>();
    query
        .path("env")
        .forEachEntry((name, value) -> {
          if (value.isArray()) {
            Set<String> members = new HashSet<>();
            value.forEach(member -> members.add(member.asString()));
            setValuedVariables.put(name, members);
          } else {
            environment.put(name, value.asString());
          }
        });
    return Marker.parse(requireStringField(query, "m")).evaluate(environment, setValuedVariables);
  }

  private ObjectNode serializeRequirement(Requirement requirement) {
    ObjectNode node = jsonMapper.createObjectNode();
    node.put("name", requirement.name().value());
    node.set("extras", jsonMapper.valueToTree(requirement.extras()));
    node.put("specifier", requirement.specifier().toString());
    node.put("marker", requirement.marker().map(Marker::toString).orElse(null));
    node.put("url", requirement.url().orElse(null));
    return node;
  }

  private ObjectNode serializeWheelName(WheelName wheel) {
    ObjectNode node = jsonMapper.createObjectNode();
    node.put("name", wheel.name().value());
    node.put("version", wheel.version().toString());
    node.put("build", wheel.build().map(WheelBuildTag::toString).orElse(""));
    node.set(
        "tags", jsonMapper.valueToTree(wheel.tags().stream().map(WheelTag::toString).toList()));
    return node;
  }
}
