package org.asaman.build.execution.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.asaman.build.execution.sandbox.SystemLibraryInspector.SystemPackage;
import org.asaman.formats.digest.Digest;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.ProgramRunner;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests package lookups against a fake rootfs with a minimal dpkg database.
final class SystemLibraryInspectorTest {
  @TempDir Path rootfs;

  @Test
  void findsDebianPackageOfLibraryViaSymlinkedPath() throws IOException {
    TestPrerequisites.require(Files.exists(Path.of("/usr/bin/dpkg-query")), "dpkg-query");
    Files.createDirectories(rootfs.resolve("usr/lib"));
    Files.createSymbolicLink(rootfs.resolve("lib"), Path.of("usr/lib"));
    Files.writeString(rootfs.resolve("usr/lib/libold.so.1.2"), "old");
    Files.createSymbolicLink(rootfs.resolve("usr/lib/libold.so.1"), Path.of("libold.so.1.2"));
    writeFile("etc/os-release", "NAME=\"Small\"\nID=small\n");
    writeFile(
        "var/lib/dpkg/status",
        """
        Package: libold1
        Status: install ok installed
        Architecture: all
        Maintainer: nobody
        Version: 2:1.2-3
        Description: a library
        """);
    writeFile("var/lib/dpkg/info/libold1.list", "/.\n/lib\n/lib/libold.so.1.2\n");
    SystemLibraryInspector inspector = new SystemLibraryInspector(new FakeRootfsRunner(rootfs));
    SystemPackage owner = new SystemPackage("deb", "small", "libold1", "2:1.2-3");
    assertThat(inspector.findOwner("/lib/libold.so.1.2")).contains(owner);
    assertThat(inspector.findOwner("/usr/lib/libold.so.1.2")).contains(owner);
    assertThat(inspector.findOwner("/usr/lib/libother.so.1")).isEmpty();
    assertThat(inspector.digest("/lib/libold.so.1")).contains(Digest.ofUtf8("old"));
    assertThat(inspector.digest("/lib/libother.so.1")).isEmpty();
  }

  /// Runs the host's `dpkg-query` against the package database of the fake rootfs.
  private record FakeRootfsRunner(Path rootfs) implements ProgramRunner {
    @Override
    public ChildProcess.ProcessResult run(ChildProcess process, List<Mount> sharedPaths)
        throws IOException, TimeoutException {
      Map<String, String> environment = new HashMap<>(process.environment());
      environment.put("DPKG_ADMINDIR", rootfs.resolve("var/lib/dpkg").toString());
      return new ChildProcess(process.command(), environment, rootfs, "", process.timeout()).run();
    }

    @Override
    public Path toGuestPath(Path hostPath) {
      return hostPath;
    }

    @Override
    public Path toHostPath(Path sandboxPath) {
      return new RootfsDirectory(rootfs, Digest.ofUtf8("small")).resolve(sandboxPath.toString());
    }

    @Override
    public Map<String, String> environment(Map<String, String> callerEnvironment) {
      return callerEnvironment;
    }

    @Override
    public String fingerprint() {
      return "small";
    }
  }

  private void writeFile(String path, String content) throws IOException {
    Path file = rootfs.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, content);
  }
}
