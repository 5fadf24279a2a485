package org.asaman.formats.requirements;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NetworkSharesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "\\\\host\\share\\wheels",
        " //HOST/Share",
        "/\\host/share/../other",
        "///host//share",
        "\\\\?\\UNC\\host\\share",
        "\\??\\UNC\\host\\share",
        "file://host/share/a.whl",
        "FILE:////host/share",
        "file://///host/share",
        "file://localhost//host/share",
        "file:///%5Chost%5cshare",
        "demo[a] @ git+file://host/share/demo@main"
      })
  void findsShareInEverySpelling(String location) {
    assertThat(NetworkShares.find(location)).contains("\\\\host\\share");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "../wheels",
        "/srv/wheels",
        "C:\\wheels",
        "\\\\?\\C:\\wheels",
        "file:///C:/wheels",
        "file://C:/wheels",
        "file:///srv/wheels",
        "file://localhost/srv/wheels",
        "file://${PROJECT_ROOT}/wheels",
        "https://host//share",
        "demo @ https://host/share"
      })
  void findsNoShareInLocalPathOrWebUrl(String location) {
    assertThat(NetworkShares.find(location)).isEmpty();
  }

  @Test
  void allowsOnlyShareOfProjectOnWindows() throws IOException {
    try (FileSystem windows = Jimfs.newFileSystem(Configuration.windows())) {
      Path lock = windows.getPath("\\\\host\\share\\app\\uv.lock");
      assertThat(NetworkShares.requireAllowed("//HOST/share/a", lock)).isEqualTo("//HOST/share/a");
      assertThatThrownBy(() -> NetworkShares.requireAllowed("//host/other/a", lock))
          .hasMessageContaining("refusing to open the network share");
    }
  }

  @Test
  void allowsDoubleSlashOnUnix() throws IOException {
    try (FileSystem unix = Jimfs.newFileSystem(Configuration.unix())) {
      assertThat(NetworkShares.requireAllowed("//srv/a", unix.getPath("uv.lock")))
          .isEqualTo("//srv/a");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-r //host/share/r.txt",
        "--find-links=//host/share",
        "-i file://host/share",
        "-e //host/share/demo",
        "\\\\host\\share\\demo-1.0.tar.gz",
        "demo @ file:////host/share/demo-1.0.tar.gz"
      })
  void refusesShareInRequirementsFile(String line) throws IOException {
    try (FileSystem windows = Jimfs.newFileSystem(Configuration.windows())) {
      Path folder = windows.getPath("C:\\app");
      RequirementsReader reader = new RequirementsReader(Map.of(), folder);
      assertThatThrownBy(() -> reader.parseLines(folder.resolve("requirements.txt"), line))
          .hasMessageContaining("refusing to open the network share");
    }
  }
}
