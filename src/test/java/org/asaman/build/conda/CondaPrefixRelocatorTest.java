package org.asaman.build.conda;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CondaPrefixRelocatorTest {
  private static final String PLACEHOLDER = "/home/conda/" + "placehold_".repeat(8);

  private static String relocate(String text, boolean binary) throws IOException {
    CondaPrefixRelocator relocator =
        new CondaPrefixRelocator(
            Map.of("file", new CondaPrefixRelocator.Placeholder(PLACEHOLDER, binary)));
    ByteArrayOutputStream result = new ByteArrayOutputStream();
    relocator.relocate(
        "file",
        new ByteArrayInputStream(text.replace("@", PLACEHOLDER).getBytes(ISO_8859_1)),
        result);
    return result.toString(ISO_8859_1);
  }

  @Test
  void replacesPrefixInBinaryWithoutChangingFileSize() throws IOException {
    String library = "a\0@/ssl/certs\0@/etc/krb5.conf:@/lib\0@/lib/ossl-modules\0z";
    String result = relocate(library, /* binary= */ true);
    assertThat(result).hasSameSizeAs(library.replace("@", PLACEHOLDER));
    assertThat(result.split("\0+"))
        .containsExactly(
            "a", "/etc/ssl/certs", "/etc/krb5.conf:/usr/lib", "$ORIGIN/ossl-modules", "z");
  }

  @Test
  void replacesPlaceholdersAcrossBufferBoundaries() throws IOException {
    for (boolean binary : List.of(true, false)) {
      String content = "a\0@/ssl/certs:@/lib\0".repeat(2000) + "@/etc".repeat(2000);
      assertThat(relocate(content, binary))
          .doesNotContain("placehold")
          .startsWith(relocate("a\0@/ssl/certs:@/lib\0", binary).repeat(2000));
    }
  }

  @Test
  void rewritesInstallPrefixInTextFiles() throws IOException {
    assertThat(relocate("prefix=@\n@/etc", /* binary= */ false)).isEqualTo("prefix=/usr\n/usr/etc");
  }
}
