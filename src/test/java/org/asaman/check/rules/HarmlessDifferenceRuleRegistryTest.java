package org.asaman.check.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class HarmlessDifferenceRuleRegistryTest {
  @Test
  void requiresRuleNamesToBeUniqueAndDocumented() throws IOException {
    String manual = Files.readString(Path.of("docs/concepts/origins.md"));
    assertThat(HarmlessDifferenceRuleRegistry.RULES)
        .extracting(NamedHarmlessDifferenceRule::name)
        .doesNotHaveDuplicates()
        .allSatisfy(name -> assertThat(manual.contains("`" + name + "`")).as(name).isTrue());
  }
}
