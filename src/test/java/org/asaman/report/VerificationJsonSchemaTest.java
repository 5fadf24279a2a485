package org.asaman.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.check.result.LoosenedVerificationSetting;
import org.asaman.check.result.LoosenedVerificationSettingsReport;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.SkippedOnlineChecks;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Checks that the published JSON Schema describes exactly the fields that `asaman verify --json`
/// can write.
class VerificationJsonSchemaTest {
  private final JsonNode schema =
      JsonMapper.shared().readTree(Path.of("docs/static/verify-1.schema.json"));

  @Test
  void describesEveryWheelFieldInJsonSchema() {
    assertSchemaMatchesType(
        VerificationJsonFormatter.WheelEntryJson.class, schema.at("/definitions/wheel"));
  }

  @Test
  void describesEveryReportFieldInJsonSchema() {
    VerificationScope coverage =
        new VerificationScope(
            Optional.empty(),
            List.of(),
            List.of(),
            false,
            Optional.of(new LoosenedVerificationSettingsReport("main", List.of())),
            Optional.of(Path.of("wheels")),
            false,
            Optional.of(new SkippedOnlineChecks(Path.of("bundle.tar"), new TreeMap<>(), false)),
            List.of(),
            Set.of(),
            List.of());
    // Only a review has the field `updates` even if there are none.
    VerifyCommandLine review =
        new VerifyCommandLine(
            VerifyCommandLine.Subcommand.REVIEW,
            List.of(),
            Optional.empty(),
            /* isSynced= */ false,
            VerifyCommandLine.PLAIN.acceptedFindingsFile(),
            List.of());
    JsonNode report =
        JsonMapper.shared()
            .readTree(
                VerificationJsonFormatter.format(
                    "asaman",
                    VerificationReport.of(
                        new VerificationRunResult(List.of(), coverage),
                        List.of(),
                        PackageSettingsFile.DEFAULT,
                        review)));
    assertThat(schema.path("properties").propertyNames())
        .containsExactlyInAnyOrderElementsOf(report.propertyNames());
    assertSchemaMatchesType(
        VerificationJsonFormatter.FailureGroupJson.class, schema.at("/properties/failures/items"));
    assertSchemaMatchesType(
        VerificationJsonFormatter.UpdateRowJson.class, schema.at("/properties/updates/items"));
    assertSchemaMatchesType(
        VerificationJsonFormatter.OfflineJson.class, schema.at("/properties/offline"));
    assertSchemaMatchesType(
        VerificationJsonFormatter.SkippedCheckJson.class,
        schema.at("/properties/offline/properties/unconfirmed/items"));
    assertSchemaMatchesType(
        LoosenedVerificationSettingsReport.class, schema.at("/properties/since"));
    assertSchemaMatchesType(
        VerificationScope.SkippedItem.class, schema.at("/properties/left-out/items"));
  }

  private void assertSchemaMatchesType(Type type, JsonNode schemaNode) {
    if (schemaNode.has("$ref")) {
      assertSchemaMatchesType(type, schema.at(schemaNode.path("$ref").asString().substring(1)));
    } else if (type instanceof ParameterizedType genericType) {
      assertSchemaMatchesType(
          genericType.getActualTypeArguments()[0],
          genericType.getRawType() == List.class ? schemaNode.path("items") : schemaNode);
    } else if (type instanceof Class<?> recordClass
        && recordClass.isRecord()
        && recordClass != LoosenedVerificationSetting.Kind.class) {
      Map<String, Type> fields = collectJsonFields(recordClass);
      assertThat(schemaNode.path("properties").propertyNames())
          .as("%s", recordClass)
          .containsExactlyInAnyOrderElementsOf(fields.keySet());
      fields.forEach((name, fieldType) -> {
        assertThat(schemaNode.path("properties").path(name).path("description").asString(""))
            .as(name)
            .isNotEmpty();
        assertSchemaMatchesType(fieldType, schemaNode.path("properties").path(name));
      });
    } else if (type instanceof Class<?> enumClass
        && enumClass.isEnum()
        && enumClass != VerificationResultLabel.class
        && schemaNode.has("enum")) {
      assertThat(schemaNode.path("enum").valueStream().map(JsonNode::asString))
          .containsExactlyInAnyOrderElementsOf(
              Stream.of(enumClass.getEnumConstants()).map(Object::toString).toList());
    }
  }

  private static Map<String, Type> collectJsonFields(Class<?> recordClass) {
    Map<String, Type> fields = new HashMap<>();
    for (RecordComponent field : recordClass.getRecordComponents()) {
      JsonProperty annotation = field.getAccessor().getAnnotation(JsonProperty.class);
      if (field.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
        fields.putAll(collectJsonFields(field.getType()));
      } else if (!field.getAccessor().isAnnotationPresent(JsonIgnore.class)) {
        fields.put(
            annotation == null ? field.getName() : annotation.value(), field.getGenericType());
      }
    }
    return fields;
  }
}
