package org.asaman.host.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

final class DistroPackageLookupTest {
  private static final int COLUMNS = 8;

  @Test
  void systemPackagesTsvIsWellFormed() {
    List<List<String>> entries = DistroPackageLookup.readEntries();
    assertThat(entries).hasSizeGreaterThan(150).allMatch(entry -> entry.size() == COLUMNS);
    assertThat(entries).allMatch(entry -> entry.stream().noneMatch(String::isBlank));
    assertThat(entries).extracting(List::getFirst).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void mapsEachHeaderLibraryOrProgramToOnePackage() {
    for (int column = 3; column < COLUMNS - 1; column++) {
      int columnIndex = column;
      assertThat(
              DistroPackageLookup.readEntries().stream()
                  .flatMap(entry -> Arrays.stream(entry.get(columnIndex).split(" ", -1)))
                  .filter(name -> !name.equals("-"))
                  .map(name -> columnIndex == 5 ? name.toLowerCase(Locale.ROOT) : name))
          .doesNotHaveDuplicates();
    }
  }
}
