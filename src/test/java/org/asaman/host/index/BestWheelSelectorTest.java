package org.asaman.host.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.RequirementResolverFixture;
import org.asaman.formats.requirements.Release;
import org.asaman.host.process.ChildProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that [BestWheelSelector] selects the same wheel as pip.
final class BestWheelSelectorTest {
  @TempDir Path folder;

  private static Optional<String> select(String... names) {
    return new BestWheelSelector(RequirementResolverFixture.PYTHON::tags)
        .select(
            Release.parse("a==1.0"),
            Stream.of(names)
                .map(name -> DistributionFile.of(URI.create("https://h.invalid/" + name)))
                .toList())
        .map(DistributionFile::filename);
  }

  @Test
  void prefersBestTagThenHighestBuildNumber() {
    String minor = RequirementResolverFixture.PYTHON.minorVersion().replace(".", "");
    String nativeWheel = "a-1.0-cp" + minor + "-cp" + minor + "-manylinux_2_17_x86_64.whl";

    assertThat(select("a-1.0-py3-none-any.whl", nativeWheel, "a-1.0-py2.py3-none-any.whl"))
        .contains(
            RequirementResolverFixture.PYTHON.platform().equals("linux-x86_64")
                ? nativeWheel
                : "a-1.0-py3-none-any.whl");
    assertThat(
            select(
                "a-1.0-9-py3-none-any.whl",
                "a-1.0-10-py3-none-any.whl",
                "a-1.0-py3-none-any.whl",
                "a-1.0-10a-py3-none-any.whl"))
        .contains("a-1.0-10a-py3-none-any.whl");
  }

  @Test
  void ignoresOtherReleasesAndIncompatibleFiles() {
    assertThat(
            select(
                "a-1.1-py3-none-any.whl",
                "b-1.0-py3-none-any.whl",
                "a-1.0-cp27-none-any.whl",
                "a-1.0-py3-none-win_amd64.whl",
                "a-1.0.tar.gz",
                "a-1.0-py3-none-any.whl.asc",
                "nonsense.whl"))
        .isEmpty();
  }

  @Test
  void selectsSameWheelAsPip() throws IOException, java.util.concurrent.TimeoutException {
    List<String> names = new ArrayList<>();
    for (String tag :
        List.of("py3-none-any", "py2.py3-none-any", "py38-none-any", "cp38-abi3-linux_x86_64")) {
      for (String buildTag : List.of("", "1-", "2-", "02b-")) {
        names.add("a-1.0-" + buildTag + tag + ".whl");
      }
    }
    for (int round = 0; round < 3; round++) {
      Path findLinks = Files.createDirectories(folder.resolve("links" + round));
      List<String> availableWheels = new ArrayList<>();
      for (int i = round; i < names.size(); i += round + 1) {
        Path wheel = RequirementResolverFixture.writeWheel(folder, "a", "1.0");
        Files.copy(wheel, findLinks.resolve(names.get(i)));
        availableWheels.add(names.get(i));
      }
      assertThat(select(availableWheels.toArray(String[]::new))).contains(selectWithPip(findLinks));
    }
  }

  private String selectWithPip(Path findLinks)
      throws IOException, java.util.concurrent.TimeoutException {
    Path downloadFolder =
        Files.createDirectories(folder.resolve(findLinks.getFileName() + "-taken"));
    List<String> command =
        List.of(
            RequirementResolverFixture.PYTHON.executable().toString(),
            "-m",
            "pip",
            "download",
            "--isolated",
            "--no-index",
            "--no-deps",
            "--find-links",
            findLinks.toString(),
            "-d",
            downloadFolder.toString(),
            "a");
    var result =
        new ChildProcess(
                command, Map.of("PATH", "/usr/bin:/bin"), folder, "", Duration.ofMinutes(1))
            .run();
    try (Stream<Path> files = Files.list(downloadFolder)) {
      return files
          .map(file -> file.getFileName().toString())
          .findFirst()
          .orElseThrow(() -> new AssertionError(result.stderr()));
    }
  }
}
