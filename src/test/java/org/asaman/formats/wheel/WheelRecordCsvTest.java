package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;

class WheelRecordCsvTest {
  private static final long SEED = RandomSeed.VALUE;

  private static final String ALPHABET = "ab,\"' /\n\\\u00fc\t;";

  private static List<List<String>> randomRows() {
    Random random = new Random(SEED);
    return Stream.generate(
            () -> List.of(randomField(random), randomField(random), randomField(random)))
        .limit(2000)
        .toList();
  }

  private static String randomField(Random random) {
    return IntStream.range(0, random.nextInt(8))
        .mapToObj(_ -> String.valueOf(ALPHABET.charAt(random.nextInt(ALPHABET.length()))))
        .collect(Collectors.joining());
  }

  private static String toCsv(List<List<String>> rows) {
    return rows.stream().map(WheelRecordCsv::formatLine).collect(Collectors.joining());
  }

  @Test
  void roundTripsRandomRows() {
    List<List<String>> rows = randomRows();
    assertThat(WheelRecordCsv.parse(toCsv(rows), rows.size())).as("seed %d", SEED).isEqualTo(rows);
  }

  @Test
  void matchesPythonCsvWriter() throws IOException, InterruptedException {
    String script =
        """
        import csv, io, sys
        text = sys.stdin.buffer.read().decode()
        out = io.StringIO(newline="")
        csv.writer(out, lineterminator="\\n").writerows(csv.reader(io.StringIO(text, newline="")))
        sys.stdout.buffer.write(out.getvalue().encode())
        """;
    String text = toCsv(randomRows());
    assertThat(TestPythonScriptRunner.run(script, text.getBytes(UTF_8)))
        .as("seed %d", SEED)
        .isEqualTo(text);
  }
}
