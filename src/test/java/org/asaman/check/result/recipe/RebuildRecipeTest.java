package org.asaman.check.result.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebuildRecipeTest {
  private static final String RECIPE_JSON =
      """
      {
        "schema" : "asaman/recipe/1",
        "name" : "tool",
        "version" : "1.0",
        "wheel" : { "filename" : "tool-1.0-py3-none-any.whl", "sha256" : "%1$s" },
        "sdist" : { "filename" : "tool-1.0.tar.gz", "sha256" : "%1$s" },
        "python" : "3.11.7",
        "tools" : [ { "name" : "setuptools", "version" : "75.1.0",
          "filename" : "setuptools-75.1.0-py3-none-any.whl", "sha256" : "%1$s" } ],
        "front-end" : "pep517",
        "options" : [ ],
        "source-date-epoch" : null,
        "umask" : "022",
        "source-files" : "filtered",
        "zip-system" : 3,
        "extensions" : true
      }
      """
          .formatted("ab".repeat(32));

  @TempDir Path tempDir;

  private RebuildRecipe parseRecipe(String text) throws IOException {
    return RebuildRecipe.read(Files.writeString(tempDir.resolve("tool.recipe.json"), text));
  }

  @Test
  void roundTripsRebuildSettingsThroughJson() throws IOException {
    RebuildRecipe recipe = parseRecipe(RECIPE_JSON);
    assertThat(recipe.tools()).hasSize(1);
    assertThat(recipe.imitation().sourceDateEpoch()).isEmpty();
    assertThat(parseRecipe(recipe.toFileContent())).isEqualTo(recipe);
  }

  @ParameterizedTest(name = "{0} as {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "filename" : "tool-1.0-py3-none-any.whl" | "filename" : "../../tool-1.0-py3-none-any.whl"
          "filename" : "tool-1.0-py3-none-any.whl" | "filename" : "tool.exe"
          "filename" : "tool-1.0.tar.gz"           | "filename" : "/etc/passwd"
          "filename" : "tool-1.0.tar.gz"           | "filename" : ".."
          "sha256" : "ab                           | "sha256" : "AB
          "python" : "3.11.7"                      | "python" : "; rm -rf"
          "name" : "tool"                          | "name" : "../tool"
          "version" : "1.0"                        | "version" : "one"
          "front-end" : "pep517"                   | "front-end" : "make"
          "umask" : "022"                          | "umask" : "0o22"
          "source-files" : "filtered"              | "source-files" : "mine"
          "options" : [ ]                          | "options" : [ "--dist-dir=/tmp" ]
          "options" : [ ]                          | "options" : [ "upload" ]
          """)
  void rejectsJsonWithInvalidOrUnsafeField(String validField, String invalidField) {
    assertThat(RECIPE_JSON).contains(validField);
    assertThatThrownBy(() -> parseRecipe(RECIPE_JSON.replace(validField, invalidField)))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e -> assertThat(e.problem()).isInstanceOf(Problem.BadFile.class));
  }
}
