package org.asaman.host.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.testing.FileSystemStyle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExecutableSearchPathTest {
  @TempDir Path folder;

  @Test
  void findsExecutablesOnlyInAbsolutePathEntries() throws IOException {
    Files.writeString(Files.createDirectory(folder.resolve("text")).resolve("tool"), "");
    Files.createDirectories(folder.resolve("folders/tool"));
    Path tool = Files.createDirectory(folder.resolve("programs")).resolve("tool");
    assertThat(Files.writeString(tool, "").toFile().setExecutable(true)).isTrue();
    Path relativeFolder = Path.of("").toAbsolutePath().relativize(folder.resolve("programs"));
    String unusableEntries =
        relativeFolder + "::no\0folder:" + folder + "/text:" + folder + "/folders";

    assertThat(ExecutableSearchPath.of(Map.of("PATH", unusableEntries)).find("tool")).isEmpty();
    assertThat(ExecutableSearchPath.of(Map.of("PATH", unusableEntries)).candidates("tool"))
        .contains(relativeFolder.resolve("tool"));
    assertThat(
            ExecutableSearchPath.of(Map.of("PATH", unusableEntries + ":" + folder + "/programs"))
                .find("tool"))
        .contains(tool);
    assertThat(ExecutableSearchPath.of(Map.of()).find("tool")).isEmpty();
  }

  @Test
  void findsExeAndCmdFilesOnWindows() throws IOException {
    Path binFolder = FileSystemStyle.WINDOWS.createInMemoryFolder();
    Path python = Files.createFile(binFolder.resolve("python.exe"));
    Path tool = Files.createFile(binFolder.resolve("Tool.CMD"));
    Files.createFile(binFolder.resolve("text"));
    ExecutableSearchPath searchPath =
        ExecutableSearchPath.of(
            Map.of("PATH", "C:\\nowhere;" + binFolder + ";sub"), binFolder.getFileSystem());

    assertThat(searchPath.find("python3")).contains(python);
    assertThat(searchPath.find("tool.cmd")).contains(tool);
    assertThat(searchPath.find("tool")).contains(tool);
    assertThat(searchPath.find("text")).isEmpty();
  }
}
