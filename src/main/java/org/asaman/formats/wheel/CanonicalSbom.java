package org.asaman.formats.wheel;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// A bill of materials that a build put into its wheel (PEP 770), in canonical form: without the
/// moment, the number and the folder of the build, and in one order.
///
/// @param how what was made canonical, as fragments; empty if no byte was changed
public record CanonicalSbom(String text, List<String> how) {
  /// Larger ones stay as they are, and those after so many.
  private static final int MOST_SIZE = 1 << 20;

  private static final int MOST = 20;

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
              DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
          .build();

  /// Lists of CycloneDX and SPDX whose order says nothing.
  private static final Set<String> UNORDERED =
      Set.of(
          ("components dependencies dependsOn provides hashes licenses externalReferences properties"
                  + " tools packages files relationships externalRefs externalDocumentRefs checksums"
                  + " hasFiles documentDescribes hasExtractedLicensingInfos licenseInfoFromFiles"
                  + " licenseInfoInFiles")
              .split(" "));

  private static final Pattern UUID =
      Pattern.compile(
          "[0-9A-Fa-f]{8}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{12}");

  private static final String NO_UUID = "00000000-0000-0000-0000-000000000000";

  /// An absolute path of this machine, as in `path+file:///tmp/build/src#name@1.0`.
  private static final Pattern FILE = Pattern.compile("file://(/[^#?\\s]*)");

  byte[] content() {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /// What is written in place of those of a wheel that are not canonical, by their paths.
  static SortedMap<String, CanonicalSbom> rewritten(ValidatedWheel wheel, long epochSecond) throws IOException {
    SortedMap<String, CanonicalSbom> rewritten = new TreeMap<>(RecordFile.BYTEWISE);
    List<ZipMember> members =
        wheel.members().stream()
            .filter(member -> member.isRegularFile() && member.size() <= MOST_SIZE)
            .filter(member -> member.name().startsWith(wheel.distInfo() + "/sboms/"))
            .filter(member -> member.name().endsWith(".json"))
            .sorted(Comparator.comparing(ZipMember::name, RecordFile.BYTEWISE))
            .limit(MOST)
            .toList();
    for (ZipMember member : members) {
      try (InputStream in = wheel.read(member)) {
        canonical(in.readAllBytes(), epochSecond)
            .filter(sbom -> !sbom.how().isEmpty())
            .ifPresent(sbom -> rewritten.put(member.name(), sbom));
      }
    }
    return rewritten;
  }

  /// The canonical form of a file, or nothing if it is no SBOM of a kind that is known: CycloneDX
  /// or SPDX 2, in JSON.
  static Optional<CanonicalSbom> canonical(byte[] content, long epochSecond) {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString();
      if (!(JSON.readTree(text) instanceof ObjectNode root)) {
        return Optional.empty();
      }
      String time = Instant.ofEpochSecond(epochSecond).toString();
      CanonicalSbom made;
      if (root.path("bomFormat").asString("").equals("CycloneDX")) {
        made = make(root, root.path("metadata"), "timestamp", time, "serialNumber");
      } else if (root.path("spdxVersion").asString("").startsWith("SPDX-2.")) {
        made = make(root, root.path("creationInfo"), "created", time, "documentNamespace");
      } else {
        return Optional.empty();
      }
      return Optional.of(text.equals(made.text()) ? new CanonicalSbom(text, List.of()) : made)
          .filter(sbom -> StandardCharsets.UTF_8.newEncoder().canEncode(sbom.text()));
    } catch (CharacterCodingException | JacksonException _) {
      return Optional.empty();
    }
  }

  /// @param about the part that says when the document was made, in the field `timeKey`
  /// @param serialKey the field that says which document of all it is
  private static CanonicalSbom make(
      ObjectNode root, JsonNode about, String timeKey, String time, String serialKey) {
    List<String> how = new ArrayList<>();
    if (set(about, timeKey, time)) {
      how.add("its time");
    }
    ObjectNode made = (ObjectNode) withoutFolder(root);
    if (!made.equals(root)) {
      how.add("paths of the build");
    }
    sortLists("", made);
    String serial = made.path(serialKey).asString("");
    if (UUID.matcher(serial).find()) {
      set(made, serialKey, UUID.matcher(serial).replaceAll(NO_UUID));
      String derived = uuid(Digest.ofUtf8(text(made)));
      set(made, serialKey, UUID.matcher(serial).replaceAll(derived));
      if (!made.path(serialKey).asString("").equals(serial)) {
        how.add("its serial number");
      }
    }
    how.add("order and white space");
    return new CanonicalSbom(text(made), how);
  }

  /// Sets a text that is there; false if it is not there or was the same.
  private static boolean set(JsonNode node, String key, String text) {
    if (node instanceof ObjectNode object
        && object.path(key) instanceof StringNode was
        && !was.asString().equals(text)) {
      object.put(key, text);
      return true;
    }
    return false;
  }

  /// The document with every address of a file relative to the folder that all of them lie in:
  /// where it was built.
  private static JsonNode withoutFolder(JsonNode document) {
    List<String> paths = new ArrayList<>();
    JsonNode _ =
        withTexts(
            document,
            text -> {
              FILE.matcher(text).results().map(match -> match.group(1)).forEach(paths::add);
              return text;
            });
    String folder = paths.stream().reduce(CanonicalSbom::commonFolder).orElse("");
    return withTexts(
        document,
        text ->
            FILE.matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(below(folder, match.group(1)))));
  }

  private static String commonFolder(String left, String right) {
    List<String> a = List.of(left.split("/"));
    List<String> b = List.of(right.split("/"));
    int same = 0;
    while (same < Math.min(a.size(), b.size()) && a.get(same).equals(b.get(same))) {
      same++;
    }
    return String.join("/", a.subList(0, same));
  }

  private static String below(String folder, String path) {
    String rest = path.substring(Math.min(path.length(), folder.length()));
    String name = rest.replaceAll("/+", "/").replaceAll("^/|/$", "");
    return "file:" + (name.isEmpty() ? "." : name);
  }

  private static JsonNode withTexts(JsonNode node, UnaryOperator<String> change) {
    return switch (node) {
      case StringNode text -> StringNode.valueOf(change.apply(text.asString()));
      case ObjectNode object -> {
        ObjectNode out = object.objectNode();
        object.properties().forEach(e -> out.set(e.getKey(), withTexts(e.getValue(), change)));
        yield out;
      }
      case ArrayNode array -> {
        ArrayNode out = array.arrayNode();
        array.forEach(child -> out.add(withTexts(child, change)));
        yield out;
      }
      default -> node;
    };
  }

  /// Sorts the lists whose order says nothing.
  private static void sortLists(String key, JsonNode node) {
    if (node instanceof ObjectNode object) {
      object.properties().forEach(field -> sortLists(field.getKey(), field.getValue()));
    } else if (node instanceof ArrayNode array) {
      array.forEach(child -> sortLists("", child));
      if (UNORDERED.contains(key)) {
        List<JsonNode> sorted =
            array
                .valueStream()
                .map(child -> Map.entry(JSON.writeValueAsString(child), child))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
        array.removeAll().addAll(sorted);
      }
    }
  }

  private static String text(JsonNode node) {
    return JSON.writeValueAsString(node) + "\n";
  }

  /// A UUID of a content, of the version that is left to applications (RFC 9562, version 8).
  private static String uuid(Digest content) {
    return content.hash().replaceFirst("(.{8})(.{4}).(.{3}).(.{3})(.{12}).*", "$1-$2-8$3-8$4-$5");
  }
}
