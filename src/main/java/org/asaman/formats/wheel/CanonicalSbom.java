package org.asaman.formats.wheel;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.text.TextDecoder;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// The canonical form of an SBOM that a build put into its wheel (PEP 770). Its timestamp, serial
/// number, file paths and ordering do not depend on when or where the build ran.
///
/// @param changes a short phrase for each thing that was normalized; empty if the file was already
///   canonical
public record CanonicalSbom(String text, List<String> changes) {
  /// An SBOM larger than this is left unchanged.
  private static final int MAX_FILE_BYTES = 1 << 20;

  /// At most this many SBOMs per wheel are normalized. The rest are left unchanged.
  private static final int MAX_FILES = 20;

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
              DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
          .build();

  /// The keys of the CycloneDX and SPDX arrays whose order has no meaning.
  private static final Set<String> UNORDERED_ARRAY_KEYS =
      Set.of(
          ("components dependencies dependsOn provides hashes licenses externalReferences properties"
                  + " tools packages files relationships externalRefs externalDocumentRefs checksums"
                  + " hasFiles documentDescribes hasExtractedLicensingInfos licenseInfoFromFiles"
                  + " licenseInfoInFiles")
              .split(" "));

  private static final Pattern UUID_PATTERN =
      Pattern.compile(
          "[0-9A-Fa-f]{8}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{12}");

  private static final String NIL_UUID = "00000000-0000-0000-0000-000000000000";

  /// Matches an absolute path on the build machine, as in `path+file:///tmp/build/src#name@1.0`.
  private static final Pattern FILE_URL_PATTERN = Pattern.compile("file://(/[^#?\\s]*)");

  byte[] content() {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /// Normalizes the wheel's SBOM files, and returns those that changed, keyed by path.
  static SortedMap<String, CanonicalSbom> canonicalizeAll(ValidatedWheel wheel, long epochSecond)
      throws IOException {
    SortedMap<String, CanonicalSbom> sbomsByPath = new TreeMap<>(WheelRecordFile.UTF8_ORDER);
    List<ZipMember> members =
        wheel.members().stream()
            .filter(member -> member.isRegularFile() && member.size() <= MAX_FILE_BYTES)
            .filter(member -> member.name().startsWith(wheel.distInfo() + "/sboms/"))
            .filter(member -> member.name().endsWith(".json"))
            .sorted(Comparator.comparing(ZipMember::name, WheelRecordFile.UTF8_ORDER))
            .limit(MAX_FILES)
            .toList();
    for (ZipMember member : members) {
      try (InputStream in = wheel.read(member)) {
        canonicalize(in.readAllBytes(), epochSecond)
            .filter(sbom -> !sbom.changes().isEmpty())
            .ifPresent(sbom -> sbomsByPath.put(member.name(), sbom));
      }
    }
    return sbomsByPath;
  }

  /// Returns the canonical form of an SBOM, or empty if the content is not CycloneDX or SPDX 2 in
  /// JSON.
  static Optional<CanonicalSbom> canonicalize(byte[] content, long epochSecond) {
    return TextDecoder.tryDecodeUtf8(content).flatMap(text -> canonicalize(text, epochSecond));
  }

  private static Optional<CanonicalSbom> canonicalize(String text, long epochSecond) {
    try {
      if (!(JSON.readTree(text) instanceof ObjectNode root)) {
        return Optional.empty();
      }
      String timestamp = Instant.ofEpochSecond(epochSecond).toString();
      CanonicalSbom canonicalSbom;
      if (root.path("bomFormat").asString("").equals("CycloneDX")) {
        canonicalSbom =
            canonicalizeDocument(
                root, root.path("metadata"), "timestamp", timestamp, "serialNumber");
      } else if (root.path("spdxVersion").asString("").startsWith("SPDX-2.")) {
        canonicalSbom =
            canonicalizeDocument(
                root, root.path("creationInfo"), "created", timestamp, "documentNamespace");
      } else {
        return Optional.empty();
      }
      return Optional.of(
              text.equals(canonicalSbom.text())
                  ? new CanonicalSbom(text, List.of())
                  : canonicalSbom)
          .filter(sbom -> StandardCharsets.UTF_8.newEncoder().canEncode(sbom.text()));
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  /// Normalizes the timestamp, file URLs, array order and UUID of a parsed SBOM.
  ///
  /// @param creationInfo the JSON object that contains the timestamp
  /// @param serialKey the name of the top-level field that contains the UUID, such as
  ///   `serialNumber`
  private static CanonicalSbom canonicalizeDocument(
      ObjectNode root,
      JsonNode creationInfo,
      String timestampKey,
      String timestamp,
      String serialKey) {
    List<String> changes = new ArrayList<>();
    if (replaceString(creationInfo, timestampKey, timestamp)) {
      changes.add("its time");
    }
    ObjectNode document = (ObjectNode) relativizeFileUrls(root);
    if (!document.equals(root)) {
      changes.add("paths of the build");
    }
    sortUnorderedArrays("", document);
    String serial = document.path(serialKey).asString("");
    if (UUID_PATTERN.matcher(serial).find()) {
      replaceString(document, serialKey, UUID_PATTERN.matcher(serial).replaceAll(NIL_UUID));
      String contentUuid = deriveUuid(Digest.ofUtf8(toJson(document)));
      replaceString(document, serialKey, UUID_PATTERN.matcher(serial).replaceAll(contentUuid));
      if (!document.path(serialKey).asString("").equals(serial)) {
        changes.add("its serial number");
      }
    }
    changes.add("order and white space");
    return new CanonicalSbom(toJson(document), changes);
  }

  /// Replaces the value of an existing string field, and returns true if the value changed.
  private static boolean replaceString(JsonNode node, String key, String newValue) {
    if (node instanceof ObjectNode object
        && object.path(key) instanceof StringNode oldValue
        && !oldValue.asString().equals(newValue)) {
      object.put(key, newValue);
      return true;
    }
    return false;
  }

  /// Returns a copy of the SBOM without the build folder in its `file://` URLs. The longest folder
  /// prefix that all URLs share is assumed to be the build folder.
  private static JsonNode relativizeFileUrls(JsonNode document) {
    List<String> paths = new ArrayList<>();
    JsonNode _ =
        mapStrings(
            document,
            text -> {
              FILE_URL_PATTERN.matcher(text).results().forEach(match -> paths.add(match.group(1)));
              return text;
            });
    String buildFolder = paths.stream().reduce(CanonicalSbom::commonFolder).orElse("");
    return mapStrings(
        document,
        text ->
            FILE_URL_PATTERN
                .matcher(text)
                .replaceAll(
                    match -> Matcher.quoteReplacement(toRelativeUrl(buildFolder, match.group(1)))));
  }

  private static String commonFolder(String left, String right) {
    String[] leftParts = left.split("/");
    int mismatch = Arrays.mismatch(leftParts, right.split("/"));
    return String.join("/", mismatch < 0 ? leftParts : Arrays.copyOf(leftParts, mismatch));
  }

  private static String toRelativeUrl(String folder, String path) {
    String suffix = path.substring(Math.min(path.length(), folder.length()));
    String relativePath = suffix.replaceAll("/+", "/").replaceAll("^/|/$", "");
    return "file:" + (relativePath.isEmpty() ? "." : relativePath);
  }

  private static JsonNode mapStrings(JsonNode node, UnaryOperator<String> mapper) {
    return switch (node) {
      case StringNode text -> StringNode.valueOf(mapper.apply(text.asString()));
      case ObjectNode object -> {
        ObjectNode copy = object.objectNode();
        object.forEachEntry((key, value) -> copy.set(key, mapStrings(value, mapper)));
        yield copy;
      }
      case ArrayNode array -> {
        ArrayNode copy = array.arrayNode();
        array.forEach(child -> copy.add(mapStrings(child, mapper)));
        yield copy;
      }
      default -> node;
    };
  }

  private static void sortUnorderedArrays(String key, JsonNode node) {
    if (node instanceof ObjectNode object) {
      object.forEachEntry(CanonicalSbom::sortUnorderedArrays);
    } else if (node instanceof ArrayNode array) {
      array.forEach(child -> sortUnorderedArrays("", child));
      if (UNORDERED_ARRAY_KEYS.contains(key)) {
        List<JsonNode> sortedElements =
            array
                .valueStream()
                .map(child -> Map.entry(JSON.writeValueAsString(child), child))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
        array.removeAll().addAll(sortedElements);
      }
    }
  }

  private static String toJson(JsonNode node) {
    return JSON.writeValueAsString(node) + "\n";
  }

  /// Derives a UUID from a digest. Uses version 8, which RFC 9562 reserves for custom formats.
  private static String deriveUuid(Digest digest) {
    return digest.hash().replaceFirst("(.{8})(.{4}).(.{3}).(.{3})(.{12}).*", "$1-$2-8$3-8$4-$5");
  }
}
