package org.asaman.testing;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.formats.buildrecord.BuildRecord;

/// Creates an example [BuildRecord] for tests, with one input of each kind. A build record is the
/// JSON file in which asaman lists all inputs of a wheel's build.
public final class SampleBuildRecord {
  private SampleBuildRecord() {}

  /// Returns an example description of how a wheel was built. `compiler` is the C compiler to list
  /// in it, such as `gcc 12`.
  public static BuildRecord withCompiler(String compiler) {
    return new BuildRecord(
        new BuildRecord.WheelFile(
            "demo-1.0-py3-none-any.whl", "00", 7, /* pure= */ false, /* canonical= */ true),
        new BuildRecord.Inputs(
            "demo",
            "1.0",
            new BuildRecord.Sdist("demo-1.0.tar.gz", "aa", 5),
            new BuildRecord.BuildSystem(
                "b",
                List.of(),
                List.of("setuptools"),
                List.of(),
                new TreeMap<>(Map.of("opt", List.of("1"))),
                List.of()),
            List.of(new BuildRecord.Requirement("setuptools", "80.0", "s.whl", "11", "index")),
            List.of("libc 0.2 sha256:55"),
            new TreeMap<>(),
            new BuildRecord.Python("cpython", "3.13.1"),
            Optional.empty(),
            List.of("cc: " + compiler, "ld: ld 2.40", "packages: libfoo-dev 1.0 amd64"),
            Optional.empty(),
            /* network= */ false,
            0,
            new TreeMap<>(Map.of("LANG", "C")),
            Optional.of(
                new BuildRecord.Repair(
                    Optional.of("auto"),
                    /* strip= */ false,
                    List.of(new BuildRecord.Requirement("patchelf", "0.1", "p.whl", "22", "index")),
                    List.of(
                        new BuildRecord.Graft(
                            "demo.libs/libfoo.so.1",
                            List.of("libfoo.so.1"),
                            "/lib/libfoo.so.1",
                            "33",
                            Optional.of(
                                new BuildRecord.Owner(
                                    "deb", "debian", "libfoo1", "1.0", Optional.empty())))))),
            Optional.empty()),
        new BuildRecord.Run(
            "asaman 1",
            "bwrap",
            "ac/1",
            "ff",
            "linux-x86_64",
            "/usr/bin",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            "00",
            List.of(),
            List.of(),
            Optional.empty(),
            List.of()));
  }
}
