package org.asaman.proof.check.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.formats.config.PathGlob;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GeneratedFilePatternsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          demo/all.dat demo/l/a.dat demo/l/b.dat | demo/all.dat demo/l/c.dat | demo/all.dat demo/l/*.dat
          demo/a_pb2.py                          | demo/b_pb2.py             | demo/*_pb2.py
          demo/s/1f/a.json                       | demo/s/9c/a.json          | demo/s/**/*.json
          demo/z/UTC demo/z/A/B demo/z/a.tab     | demo/z/C/D demo/z/a.tab   | demo/z/**
          demo/l/a.dat                           | demo/l/a.py demo/m/a.dat  | ''
          demo/l/a.dat                           | demo/l/*.dat              | ''
          a.py                                   | a.py json.py              | a.py
          a.py src/a.py                          | src/a.py src/json.py      | src/a.py
          b/a.py src/b/a.py src/sample/c.py      | src/b/d.py                | src/b/*.py
          .data/scripts/a                        | .data/scripts/python      | ''
          """)
  void findsNarrowestPatterns(String oldPaths, String newPaths, String expected) {
    Set<String> generated = Set.of(oldPaths.split(" "));
    Set<String> installed = new HashSet<>(generated);
    installed.removeIf(path -> path.startsWith("src/"));
    installed.add("demo/__init__.py");
    assertThat(
            new GeneratedFilePatterns(Set.of("setup.py"), installed, generated)
                .find(List.of(newPaths.split(" "))).stream()
                    .map(PathGlob::text)
                    .collect(Collectors.joining(" ")))
        .isEqualTo(expected);
  }
}
