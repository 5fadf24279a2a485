package org.asaman.engine.toolchain;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class RelocationTest {
  private static final String PLACEHOLDER = "/home/conda/" + "placehold_".repeat(8);

  private static String relocated(String text, boolean binary) {
    Relocation relocation =
        new Relocation(Map.of("file", new Relocation.Placeholder(PLACEHOLDER, binary)));
    return new String(
        relocation.apply("file", text.replace("@", PLACEHOLDER).getBytes(ISO_8859_1)), ISO_8859_1);
  }

  @Test
  void givesLibrariesThePathsOfTheSystemAndKeepsTheirLength() {
    String library = "a\0@/ssl/certs\0@/etc/krb5.conf:@/lib\0@/lib/ossl-modules\0z";
    String result = relocated(library, true);
    assertThat(result).hasSameSizeAs(library.replace("@", PLACEHOLDER));
    assertThat(result.split("\0+"))
        .containsExactly(
            "a", "/etc/ssl/certs", "/etc/krb5.conf:/usr/lib", "$ORIGIN/ossl-modules", "z");
  }

  @Test
  void givesTextsThePrefix() {
    assertThat(relocated("prefix=@\n@/etc", false)).isEqualTo("prefix=/usr\n/usr/etc");
  }
}
