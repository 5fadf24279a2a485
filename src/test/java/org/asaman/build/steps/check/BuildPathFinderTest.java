package org.asaman.build.steps.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BuildPathFinderTest {
  @Test
  void findsOnlyPathsThatAProgramCanFollow(@TempDir Path directory) throws IOException {
    Map<String, String> files =
        Map.of(
            "demo/kernel.json", "{\"argv\": [\"/build/env/bin/python\"]}",
            "demo/tool", "#!/build/env/bin/python\n",
            "demo/generated.py", "  # Generated from /build/src/demo.proto\n",
            "demo/speedups.c", "#include \"/build/src/speedups.h\"\n",
            "demo/speedups.so", "\0/build/src/speedups.c\0",
            "demo-1.0.dist-info/sboms/crates.json", "\"file:///build/src\"");
    Path wheel = directory.resolve("demo-1.0-py3-none-any.whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(wheel))) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(file.getKey()));
        zip.write(file.getValue().getBytes(UTF_8));
      }
    }

    assertThat(BuildPathFinder.findIn(wheel, "/build"))
        .containsExactlyInAnyOrder("demo/kernel.json", "demo/tool");
  }
}
