package org.asaman.apps.report;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.stream.Stream;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.proof.model.LoosenedVerificationSetting;
import org.asaman.proof.model.SettingsLoosenedSinceBaseline;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.policy.VerificationRunResult;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The JSON Schema must describe every field that a report can have, and no other.
class VerificationJsonSchemaTest {
  private final JsonNode schema =
      JsonMapper.shared().readTree(Path.of("docs/static/verify-1.schema.json"));

  @Test
  void describesEveryFieldOfAWheel() {
    compare(VerificationJsonFormatter.DecidedJson.class, schema.at("/definitions/wheel"));
  }

  @Test
  void describesEveryFieldOfTheReport() {
    VerificationCoverage coverage =
        new VerificationCoverage(
            Optional.empty(),
            List.of(),
            List.of(),
            false,
            Optional.of(new SettingsLoosenedSinceBaseline("main", List.of())),
            Optional.of(Path.of("wheels")),
            false);
    JsonNode report =
        JsonMapper.shared()
            .readTree(
                VerificationJsonFormatter.of(
                    "asaman",
                    VerificationReport.of(new VerificationRunResult(List.of(), coverage))));
    assertThat(schema.path("properties").propertyNames())
        .containsExactlyInAnyOrderElementsOf(report.propertyNames());
    compare(VerificationJsonFormatter.GroupJson.class, schema.at("/properties/failures/items"));
    compare(SettingsLoosenedSinceBaseline.class, schema.at("/properties/since"));
    compare(VerificationCoverage.LeftOut.class, schema.at("/properties/left-out/items"));
  }

  private void compare(Type type, JsonNode described) {
    if (described.has("$ref")) {
      compare(type, schema.at(described.path("$ref").asString().substring(1)));
    } else if (type instanceof ParameterizedType generic) {
      compare(
          generic.getActualTypeArguments()[0],
          generic.getRawType() == List.class ? described.path("items") : described);
    } else if (type instanceof Class<?> kind
        && kind.isRecord()
        && kind != LoosenedVerificationSetting.Kind.class) {
      Map<String, Type> fields = fields(kind);
      assertThat(described.path("properties").propertyNames())
          .as("%s", kind)
          .containsExactlyInAnyOrderElementsOf(fields.keySet());
      fields.forEach((name, inner) -> {
        assertThat(described.path("properties").path(name).path("description").asString(""))
            .as(name)
            .isNotEmpty();
        compare(inner, described.path("properties").path(name));
      });
    } else if (type instanceof Class<?> kind
        && kind.isEnum()
        && kind != VerificationResultLabel.class
        && described.has("enum")) {
      assertThat(described.path("enum").valueStream().map(JsonNode::asString))
          .containsExactlyInAnyOrderElementsOf(
              Stream.of(kind.getEnumConstants()).map(Object::toString).toList());
    }
  }

  private static Map<String, Type> fields(Class<?> kind) {
    Map<String, Type> fields = new HashMap<>();
    for (RecordComponent field : kind.getRecordComponents()) {
      JsonProperty named = field.getAccessor().getAnnotation(JsonProperty.class);
      if (field.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
        fields.putAll(fields(field.getType()));
      } else {
        fields.put(named == null ? field.getName() : named.value(), field.getGenericType());
      }
    }
    return fields;
  }
}
