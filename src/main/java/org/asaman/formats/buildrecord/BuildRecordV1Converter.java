package org.asaman.formats.buildrecord;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts `asaman/build-record/1`, which has the same facts without `inputs` and `run`.
final class BuildRecordV1Converter {
  static final String SCHEMA = "asaman/build-record/1";

  private BuildRecordV1Converter() {}

  /// Rearranges a record in place. Required fields that it lacks stay missing, so that the reader
  /// refuses it.
  static void upgrade(ObjectNode record, String schema) {
    record.put("schema", schema);
    JsonNode tools = record.path("build-requirements");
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
    moveAll(tools, run, "as-of", "as-of-reason", "undated");
    moveAll(record.path("wheel"), run, "raw-sha256", "changes", "remarks");
    moveAll(repair, run, "built", "stripped");

    if (record.path("build-system") instanceof ObjectNode system) {
      system.putIfAbsent("config-settings", system.objectNode());
      system.putIfAbsent("settings", system.arrayNode());
    }
    if (record.path("toolchain") instanceof ArrayNode lines) {
      // Packages without a version were listed although they were not installed.
      lines.removeIf(line -> line.asString("").matches("packages: \\S+ *"));
    }
    rename(tools.path("packages"), "installed", "filename");
    rename(repair.path("tools"), "installed", "filename");
    rename(repair.path("grafted"), "package", "owner");
    for (JsonNode each : repair.path("tools")) {
      if (each instanceof ObjectNode tool) {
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
    move(tools, "packages", inputs, "build-requirements");
    move(record.path("crates"), "locked", inputs, "crates");
    move(record.path("crates"), "made-locks", inputs, "cargo-locks");
  }

  private static void rename(JsonNode list, String name, String newName) {
    for (JsonNode each : list) {
      if (each instanceof ObjectNode object) {
        move(object, name, object, newName);
      }
    }
  }

  private static void moveAll(JsonNode from, ObjectNode to, String... names) {
    for (String name : names) {
      move(from, name, to, name);
    }
  }

  private static void move(JsonNode from, String name, ObjectNode to, String newName) {
    if (from instanceof ObjectNode object && object.has(name)) {
      to.set(newName, object.remove(name));
    }
  }
}
