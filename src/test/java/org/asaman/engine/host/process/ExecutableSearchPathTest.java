package org.asaman.engine.host.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.testing.PathStyle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExecutableSearchPathTest {
  @TempDir Path folder;

  @Test
  void theFirstProgramOfThatNameIsFoundInAbsoluteFoldersOnly() throws IOException {
    Files.writeString(Files.createDirectory(folder.resolve("text")).resolve("tool"), "");
    Files.createDirectories(folder.resolve("folders/tool"));
    Path tool = Files.createDirectory(folder.resolve("programs")).resolve("tool");
    assertThat(Files.writeString(tool, "").toFile().setExecutable(true)).isTrue();
    Path relative = Path.of("").toAbsolutePath().relativize(folder.resolve("programs"));
    String before = relative + "::no\0folder:" + folder + "/text:" + folder + "/folders";

    assertThat(ExecutableSearchPath.of(Map.of("PATH", before)).find("tool")).isEmpty();
    assertThat(ExecutableSearchPath.of(Map.of("PATH", before)).places("tool"))
        .contains(relative.resolve("tool"));
    assertThat(ExecutableSearchPath.of(Map.of("PATH", before + ":" + folder + "/programs")).find("tool"))
        .contains(tool);
    assertThat(ExecutableSearchPath.of(Map.of()).find("tool")).isEmpty();
  }

  @Test
  void onWindowsProgramsHaveEndingsAndPythonAnotherName() throws IOException {
    Path programs = PathStyle.WINDOWS.newFolder();
    Path python = Files.createFile(programs.resolve("python.exe"));
    Path tool = Files.createFile(programs.resolve("Tool.CMD"));
    Files.createFile(programs.resolve("text"));
    ExecutableSearchPath path =
        ExecutableSearchPath.of(Map.of("PATH", "C:\\nowhere;" + programs + ";sub"), programs.getFileSystem());

    assertThat(path.find("python3")).contains(python);
    assertThat(path.find("tool.cmd")).contains(tool);
    assertThat(path.find("tool")).contains(tool);
    assertThat(path.find("text")).isEmpty();
  }
}
