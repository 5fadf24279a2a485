package org.asaman.formats.python;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PickleReaderTest {
  private static byte[] dump(int protocol) throws Exception {
    String script =
        """
        import collections, decimal, pickle, sys
        text = "cos\\nsystem\\n" * 50
        value = [1, 300, 70000, 1 << 70, 1.5, None, True, text, (1, 2), {"a": []}]
        value += [collections.OrderedDict(a=decimal.Decimal(1)), *map(str, range(300)), text]
        sys.stdout.buffer.write(pickle.dumps(value, int(sys.argv[1])))
        """;
    Process python = new ProcessBuilder("python3", "-c", script, "" + protocol).start();
    byte[] pickle = python.getInputStream().readAllBytes();
    assertThat(python.waitFor()).isZero();
    return pickle;
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void listsWhatAPickleLoads(int protocol) throws Exception {
    byte[] pickle = dump(protocol);

    assertThat(PickleReader.listGlobals(pickle))
        .contains(Set.of("collections.OrderedDict", "decimal.Decimal"));
    assertThat(PickleReader.listGlobals(Arrays.copyOf(pickle, pickle.length + 1))).isEmpty();
    for (int length = 0; length < pickle.length; length++) {
      assertThat(PickleReader.listGlobals(Arrays.copyOf(pickle, length))).isEmpty();
    }
  }

  @Test
  void refusesNamesThatComeFromTheStack() throws Exception {
    assertThat(PickleReader.listGlobals(dump(4))).isEmpty();
    assertThat(PickleReader.listGlobals("\u0080\2(ios\nsystem\n.".getBytes(ISO_8859_1))).isEmpty();
  }
}
