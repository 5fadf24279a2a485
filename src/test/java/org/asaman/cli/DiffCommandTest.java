package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.cli.ErrorOutputAssertions.assertOnlyErrors;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.commons.compress.archivers.zip.Zip64Mode;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.asaman.cli.terminal.Console;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.CliTestRunner.Result;
import org.asaman.testing.SampleBuildRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class DiffCommandTest {
  private static final String WHEEL_FILE_NAME = "demo-1.0-py3-none-any.whl";

  @TempDir Path tempDir;

  private Path leftWheel;
  private Path rightWheel;

  @BeforeEach
  void writeWheels() throws IOException {
    leftWheel = writeWheel("a", "answer = 41\n");
    rightWheel = writeWheel("b", "answer = 42\n");
  }

  private Path writeWheel(String directoryName, String code) throws IOException {
    Path file = Files.createDirectories(tempDir.resolve(directoryName)).resolve(WHEEL_FILE_NAME);
    try (ZipArchiveOutputStream out = new ZipArchiveOutputStream(file)) {
      out.setUseZip64(Zip64Mode.Never);
      ZipArchiveEntry entry = new ZipArchiveEntry("demo.py");
      entry.setTime(1_700_000_000_000L);
      out.putArchiveEntry(entry);
      out.write(code.getBytes(UTF_8));
      out.closeArchiveEntry();
    }
    return file;
  }

  private static void writeBuildRecord(Path wheel, String compiler) throws IOException {
    Files.write(Path.of(wheel + ".build.json"), SampleBuildRecord.withCompiler(compiler).toBytes());
  }

  private Result runDiff(Object... arguments) {
    String[] allArguments = new String[arguments.length + 1];
    allArguments[0] = "diff";
    for (int i = 0; i < arguments.length; i++) {
      allArguments[i + 1] = arguments[i].toString();
    }
    return new CliTestRunner(
            tempDir,
            Optional.empty(),
            (environment, out, err, args) ->
                new CommandLineRunner("asaman", new Console(environment, out, err)).run(args))
        .runWithoutCacheOption(allArguments);
  }

  @Test
  void printsSummaryThenBuildInputsThenFileDifferences() throws IOException {
    writeBuildRecord(leftWheel, "gcc 12");
    writeBuildRecord(rightWheel, "gcc 13");
    Result result = runDiff(leftWheel, rightWheel);
    assertThat(result.exitCode()).as(result.err()).isEqualTo(1);
    assertThat(result.out())
        .isEqualTo(
            """
            different: %s and %s

            inputs
              toolchain cc
                -gcc 12
                +gcc 13

            demo.py
              text line 1
                -answer = 41
                +answer = 42
            """
                .formatted(leftWheel, rightWheel));
  }

  @Test
  void exitsWith0ForIdenticalWheels() throws IOException {
    Result result = runDiff(leftWheel, writeWheel("c", "answer = 41\n"));
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out()).startsWith("identical: " + leftWheel).hasLineCount(1);
  }

  @Test
  void writesDifferencesAsJson() throws IOException {
    writeBuildRecord(leftWheel, "gcc 12");
    writeBuildRecord(rightWheel, "gcc 13");
    Path file = tempDir.resolve("out.json");
    assertThat(runDiff(leftWheel, rightWheel, "--json", file).exitCode()).isEqualTo(1);
    JsonNode json = JsonMapper.shared().readTree(Files.readString(file));
    assertThat(json.get("schema").stringValue()).isEqualTo("asaman/diff/1");
    assertThat(json.get("grade").stringValue()).isEqualTo("different");
    assertThat(json.get("left").get("file").stringValue()).isEqualTo(leftWheel.toString());
    assertThat(json.get("right").get("size").longValue()).isEqualTo(Files.size(rightWheel));
    assertThat(json.get("right").get("sha256").stringValue())
        .isEqualTo(Digest.of(Files.readAllBytes(rightWheel)).hash());
    assertThat(json.get("inputs").get(0))
        .isEqualTo(
            JsonMapper.shared()
                .readTree(
                    "{\"input\":\"toolchain\",\"what\":\"cc\",\"left\":\"gcc 12\",\"right\":\"gcc 13\"}"));
    assertThat(json.get("differences").get(0))
        .isEqualTo(
            JsonMapper.shared()
                .readTree(
                    "{\"member\":\"demo.py\",\"kind\":\"text\",\"place\":\"line 1\","
                        + "\"left\":\"answer = 41\",\"right\":\"answer = 42\",\"lines\":[]}"));
  }

  @Test
  void exitsWith2ForUnreadableInput() throws IOException {
    Files.writeString(rightWheel, "no zip");
    assertThat(runDiff(leftWheel, rightWheel).err()).contains("cause: it is not a zip archive");
    for (Path unreadableInput : new Path[] {rightWheel, tempDir.resolve("gone.whl"), tempDir}) {
      Result result = runDiff(leftWheel, unreadableInput);
      assertThat(result.exitCode()).isEqualTo(2);
      assertOnlyErrors(1, result.err());
      assertThat(result.out()).isEmpty();
    }
    Files.writeString(Path.of(leftWheel + ".build.json"), "{");
    Files.writeString(Path.of(rightWheel + ".build.json"), "{");
    Files.copy(leftWheel, rightWheel, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    assertThat(runDiff(leftWheel, rightWheel).err())
        .contains(".build.json: the file is not a valid build record");
  }

  @Test
  void listsExitCodesInHelp() {
    Result result = runDiff("--help-all");
    assertThat(result.exitCode()).isZero();
    assertThat(result.out())
        .contains("asaman diff A B", "metadata-only")
        .containsPattern("Exit codes:\n +0 +the files are identical\n +1 +the files differ\n");
  }
}
