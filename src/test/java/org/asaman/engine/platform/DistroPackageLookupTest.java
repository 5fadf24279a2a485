package org.asaman.engine.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

final class DistroPackageLookupTest {
  private static final int COLUMNS = 8;

  @Test
  void systemPackagesTsvIsWellFormed() {
    List<List<String>> rows = DistroPackageLookup.readRows();
    assertThat(rows).hasSizeGreaterThan(150).allMatch(row -> row.size() == COLUMNS);
    assertThat(rows).allMatch(row -> row.stream().noneMatch(String::isBlank));
    assertThat(rows).extracting(List::getFirst).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void mapsEachHeaderLibraryOrProgramToOnePackage() {
    for (int column = 3; column < COLUMNS - 1; column++) {
      int columnIndex = column;
      assertThat(
              DistroPackageLookup.readRows().stream()
                  .flatMap(row -> Arrays.stream(row.get(columnIndex).split(" ", -1)))
                  .filter(name -> !name.equals("-"))
                  .map(name -> columnIndex == 5 ? name.toLowerCase(Locale.ROOT) : name))
          .doesNotHaveDuplicates();
    }
  }
}
