package org.asaman.formats.wheel;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.commons.io.input.UnsynchronizedBufferedInputStream;

/// Detects binaries compiled with `-march=native` or `-mtune=native`, which depend on the build
/// machine's CPU.
///
/// GCC stores its flags in the debug information, but expands `-march=native` to something like
/// `-march=haswell --param=l1-cache-size=32`. This class looks for `l1-cache-size`, because an
/// explicit `-march=haswell` does not add that parameter.
final class CpuSpecificCodeDetector {
  /// The start of the debug string in which GCC stores its version and flags (`DW_AT_producer`).
  private static final byte[] PRODUCER_PREFIX = "GNU ".getBytes(StandardCharsets.US_ASCII);

  private static final int MAX_PRODUCER_LENGTH = 8192;

  /// GCC's generic default values for `-march`. [#detect] skips them, because it looks for a flag
  /// that names a specific CPU.
  private static final Set<String> BASELINE_FLAGS = Set.of("-march=x86-64", "-march=armv8-a");

  private static final String CACHE_SIZE_FLAG = " --param=l1-cache-size=";
  private static final Pattern CPU_FLAG_PATTERN =
      Pattern.compile(" (-m(?:arch|tune|cpu)=[A-Za-z0-9._+-]{1,40})");

  private CpuSpecificCodeDetector() {}

  /// Detects whether an ELF file was compiled with `-march=native` or `-mtune=native`. If so,
  /// returns the flag as GCC expanded it for the build machine's CPU, such as `-march=znver3`.
  static Optional<String> detect(InputStream content) throws IOException {
    if (!MachineCode.isElf(content)) {
      return Optional.empty();
    }
    // This reads single bytes faster than a `BufferedInputStream`, which takes a lock for each.
    InputStream in =
        new UnsynchronizedBufferedInputStream.Builder()
            .setInputStream(content)
            .setBufferSize(1 << 16)
            .get();
    int matchedLength = 0;
    for (int b = in.read(); b >= 0; b = in.read()) {
      matchedLength =
          b == PRODUCER_PREFIX[matchedLength] ? matchedLength + 1 : b == PRODUCER_PREFIX[0] ? 1 : 0;
      if (matchedLength == PRODUCER_PREFIX.length) {
        matchedLength = 0;
        Optional<String> cpuFlag = findCpuFlag(readCString(in));
        if (cpuFlag.isPresent()) {
          return cpuFlag;
        }
      }
    }
    return Optional.empty();
  }

  /// Reads a NUL-terminated string, truncated to `MAX_PRODUCER_LENGTH`.
  private static String readCString(InputStream in) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int b = in.read(); b > 0 && text.length() < MAX_PRODUCER_LENGTH; b = in.read()) {
      text.append((char) b);
    }
    return text.toString();
  }

  private static Optional<String> findCpuFlag(String producer) {
    if (!producer.contains(CACHE_SIZE_FLAG)) {
      return Optional.empty();
    }
    return CPU_FLAG_PATTERN
        .matcher(producer)
        .results()
        .map(match -> match.group(1))
        .filter(flag -> !BASELINE_FLAGS.contains(flag))
        .findFirst()
        .or(() -> Optional.of("its caches"));
  }
}
