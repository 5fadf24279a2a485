package org.asaman.formats.buildrecord;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts a `.build.json` file from format 1 to the current format. The data stays the same, but
/// is regrouped under the keys `inputs` and `run`.
final class BuildRecordV1Converter {
  static final String SCHEMA = "asaman/build-record/1";

  private BuildRecordV1Converter() {}

  /// Converts the JSON to the current format in place. Does not fill in missing required fields, so
  /// that an incomplete record still fails to parse.
  static void upgrade(ObjectNode record, String newSchema) {
    record.put("schema", newSchema);
    JsonNode buildRequirements = record.path("build-requirements");
    JsonNode interpreter = record.path("interpreter");
    JsonNode repair = record.path("repair");

    ObjectNode run = record.putObject("run");
    run.putArray("stripped");
    moveAll(record, run, "program", "sandbox", "action");
    move(interpreter, "fingerprint", run, "interpreter");
    moveAll(interpreter, run, "platform");
    move(record.path("environment"), "PATH", run, "path");
    move(record.path("sdist"), "url", run, "sdist-url");
    move(record.path("sdist"), "upload-time", run, "sdist-upload-time");
    moveAll(buildRequirements, run, "as-of", "as-of-reason", "undated");
    moveAll(record.path("wheel"), run, "raw-sha256", "changes", "remarks");
    moveAll(repair, run, "built", "stripped");

    if (record.path("build-system") instanceof ObjectNode buildSystem) {
      buildSystem.putIfAbsent("config-settings", buildSystem.objectNode());
      buildSystem.putIfAbsent("settings", buildSystem.arrayNode());
    }
    if (record.path("toolchain") instanceof ArrayNode lines) {
      // Format 1 also listed system packages that were not installed, as a name without a version.
      // Drop those lines.
      lines.removeIf(line -> line.asString("").matches("packages: \\S+ *"));
    }
    renameFieldInEach(buildRequirements.path("packages"), "installed", "filename");
    renameFieldInEach(repair.path("tools"), "installed", "filename");
    renameFieldInEach(repair.path("grafted"), "package", "owner");
    for (JsonNode element : repair.path("tools")) {
      if (element instanceof ObjectNode tool) {
        tool.put("from", "index");
      }
    }

    ObjectNode inputs = record.putObject("inputs").put("network", false);
    inputs.putArray("crates");
    inputs.putObject("cargo-locks");
    inputs.putArray("toolchain");
    moveAll(record, inputs, "name", "version", "sdist", "build-system", "root", "toolchain");
    moveAll(record, inputs, "network", "source-date-epoch", "environment", "repair");
    move(record, "interpreter", inputs, "python");
    move(buildRequirements, "packages", inputs, "build-requirements");
    move(record.path("crates"), "locked", inputs, "crates");
    move(record.path("crates"), "made-locks", inputs, "cargo-locks");
  }

  private static void renameFieldInEach(JsonNode array, String name, String newName) {
    for (JsonNode element : array) {
      if (element instanceof ObjectNode object) {
        move(object, name, object, newName);
      }
    }
  }

  private static void moveAll(JsonNode source, ObjectNode target, String... names) {
    for (String name : names) {
      move(source, name, target, name);
    }
  }

  private static void move(JsonNode source, String name, ObjectNode target, String newName) {
    if (source instanceof ObjectNode object && object.has(name)) {
      target.set(newName, object.remove(name));
    }
  }
}
