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

/// Describes what was read of a requirements file as `pip_requirements_oracle.py` does.
///
/// @param folder where the file lies
record PipAnswers(Path folder) {
  private static final JsonMapper JSON = new JsonMapper();

  /// pip gives requirements and constraints in one list, we in two.
  static JsonNode constraintsLast(JsonNode read) {
    List<JsonNode> lines =
        read.get("lines")
            .valueStream()
            .sorted(Comparator.comparing(line -> line.get("constraint").asBoolean()))
            .toList();
    return ((ObjectNode) read).set("lines", JSON.createArrayNode().addAll(lines));
  }

  ObjectNode described(RequirementsFile file) {
    ObjectNode out = JSON.createObjectNode();
    ArrayNode lines = out.putArray("lines");
    Stream.of(file.lines().stream(), file.constraints().stream())
        .flatMap(s -> s)
        .forEach(line -> lines.add(described(line, file.constraints().contains(line))));
    RequirementsFileOptions options = file.options();
    List<String> indexes = new ArrayList<>();
    if (!options.noIndex()) {
      indexes.add(options.indexUrl().orElse("CONFIGURED"));
    }
    indexes.addAll(options.extraIndexUrls());
    ObjectNode global = out.putObject("options");
    texts(global.putArray("indexes"), indexes);
    global.put("noIndex", options.noIndex());
    texts(
        global.putArray("findLinks"),
        options.findLinks().stream().map(f -> f.replace(folder + "/", "")).toList());
    ArrayNode allReleases = global.putArray("allReleases");
    ArrayNode onlyFinal = global.putArray("onlyFinal");
    options
        .prereleases()
        .forEach((name, taken) -> (taken == Prereleases.ALLOW ? allReleases : onlyFinal).add(name));
    global.put("requireHashes", options.requireHashes());
    texts(global.putArray("trustedHosts"), options.trustedHosts());
    return out;
  }

  private ObjectNode described(RequirementLine line, boolean constraint) {
    RequirementTarget target = line.target();
    ObjectNode out = JSON.createObjectNode();
    out.put("file", folder.relativize(Path.of(line.origin().file()).normalize()).toString());
    out.put("line", line.origin().line());
    out.put("constraint", constraint);
    out.put("name", target.name().map(ProjectName::value).orElse(null));
    texts(out.putArray("extras"), target.extras());
    out.put(
        "specifier", target instanceof RequirementTarget.Named(Requirement r) ? r.specifier().toString() : "");
    out.put("marker", target.marker().map(Marker::toString).orElse(null));
    out.put(
        "place",
        switch (target) {
          case RequirementTarget.Git git -> throw new AssertionError(git);
          case RequirementTarget.Named _, RequirementTarget.NoArchive _ -> null;
          case RequirementTarget.Url url -> url.uri().toString();
          case RequirementTarget.ArchivePath archive -> folder.relativize(archive.path()).toString();
        });
    texts(out.putArray("hashes"), line.hashes().stream().map(Hash::toString).sorted().toList());
    ObjectNode settings = out.putObject("settings");
    line.configSettings().forEach((key, values) -> texts(settings.putArray(key), values));
    return out;
  }

  private static void texts(ArrayNode array, Collection<String> texts) {
    texts.forEach(array::add);
  }
}
