package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PublishedWheelFileListTest {
  @Test
  void findsLibaecInsideLibsz() {
    PublishedWheelFileList publishedPaths =
        new PublishedWheelFileList(
            List.of("a.libs/libaec-1a2b3c4d.so.0", "a.libs/libsz-1a2b3c4d.so.2"));
    assertThat(publishedPaths.librariesNotIn(List.of("a.libs/libsz-0a0b0c0d.so.2"))).isEmpty();
    assertThat(publishedPaths.librariesNotIn(List.of())).containsExactly("libaec", "libsz");
  }

  @Test
  void findsSharedLibrariesMissingFromRebuiltWheel() {
    PublishedWheelFileList publishedPaths =
        new PublishedWheelFileList(
            Stream.of(
                    "libbrotlidec-1a2b3c4d.so.1",
                    "libpng16-1a2b3c4d.so.16",
                    "libmvec-2-1a2b3c4d.28.so",
                    "libscipy_openblas64_-1a2b3c4d.so",
                    "libldap_r-2-1a2b3c4d.4.so.2")
                .map("a.libs/"::concat)
                .toList());
    assertThat(
            publishedPaths.librariesNotIn(
                List.of(
                    "a/libpng.so",
                    "a.libs/libopenblasp-r0-0a0b0c0d.3.34.so",
                    "a.libs/libldap-0a0b0c0d.so.2")))
        .containsExactly("libbrotlidec");
    assertThat(publishedPaths.hasLibrary("libopenblas64_p-r0-0a0b0c0d.3.33.so")).isTrue();
  }
}
