package org.asaman.formats.requirements;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts a parsed requirements file to the JSON format of `pip_requirements_oracle.py`, for
/// comparison with pip.
///
/// @param folder the folder that contains the requirements file
record RequirementsToJsonConverter(Path folder) {
  private static final JsonMapper JSON = new JsonMapper();

  /// Reorders the lines that pip parsed: requirements first, then constraints. asaman uses this
  /// order, so the two parsers' results can then be compared.
  static JsonNode moveConstraintsLast(JsonNode pipResult) {
    List<JsonNode> lines =
        pipResult
            .get("lines")
            .valueStream()
            .sorted(Comparator.comparing(line -> line.get("constraint").asBoolean()))
            .toList();
    return ((ObjectNode) pipResult).set("lines", JSON.createArrayNode().addAll(lines));
  }

  ObjectNode toJson(RequirementsFile file) {
    ObjectNode out = JSON.createObjectNode();
    ArrayNode lines = out.putArray("lines");
    Stream.of(file.lines().stream(), file.constraints().stream())
        .flatMap(stream -> stream)
        .forEach(line -> lines.add(toJson(line, file.constraints().contains(line))));
    RequirementsFileOptions options = file.options();
    List<String> indexes = new ArrayList<>();
    if (!options.noIndex()) {
      indexes.add(options.indexUrl().orElse("CONFIGURED"));
    }
    indexes.addAll(options.extraIndexUrls());
    ObjectNode optionsJson = out.putObject("options");
    addAll(optionsJson.putArray("indexes"), indexes);
    optionsJson.put("noIndex", options.noIndex());
    addAll(
        optionsJson.putArray("findLinks"),
        options.findLinks().stream().map(link -> link.replace(folder + "/", "")).toList());
    ArrayNode allReleases = optionsJson.putArray("allReleases");
    ArrayNode onlyFinal = optionsJson.putArray("onlyFinal");
    options
        .prereleases()
        .forEach(
            (name, mode) -> (mode == PrereleaseMode.ALLOW ? allReleases : onlyFinal).add(name));
    optionsJson.put("requireHashes", options.requireHashes());
    addAll(optionsJson.putArray("trustedHosts"), options.trustedHosts());
    return out;
  }

  private ObjectNode toJson(RequirementLine line, boolean isConstraint) {
    RequirementTarget target = line.target();
    ObjectNode out = JSON.createObjectNode();
    out.put("file", folder.relativize(Path.of(line.origin().file()).normalize()).toString());
    out.put("line", line.origin().line());
    out.put("constraint", isConstraint);
    out.put("name", target.name().map(ProjectName::value).orElse(null));
    addAll(out.putArray("extras"), target.extras());
    out.put(
        "specifier",
        target instanceof RequirementTarget.Named(Requirement requirement)
            ? requirement.specifier().toString()
            : "");
    out.put("marker", target.marker().map(Marker::toString).orElse(null));
    out.put(
        "place",
        switch (target) {
          case RequirementTarget.Git git -> throw new AssertionError(git);
          case RequirementTarget.Named _, RequirementTarget.Unbuildable _ -> null;
          case RequirementTarget.Url url -> url.uri().toString();
          case RequirementTarget.ArchivePath archive ->
              folder.relativize(archive.path()).toString();
        });
    addAll(out.putArray("hashes"), line.hashes().stream().map(Hash::toString).sorted().toList());
    ObjectNode settings = out.putObject("settings");
    line.configSettings().forEach((key, values) -> addAll(settings.putArray(key), values));
    return out;
  }

  private static void addAll(ArrayNode array, Collection<String> values) {
    values.forEach(array::add);
  }
}
