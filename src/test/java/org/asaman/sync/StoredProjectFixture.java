package org.asaman.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.UnaryOperator;
import org.apache.commons.io.file.PathUtils;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.cluster.RemoteBuildClient;
import org.asaman.host.event.ProgressListener;
import org.asaman.sync.check.WheelChecks;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.ProjectFinder;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.SyncRequest;
import org.asaman.testing.TestPrerequisites;

/// A synced project for tests that give values to a rule of `sync`. It runs no command, and
/// downloads and builds nothing.
///
/// A released asaman version synced the project for Python 3.11 and 3.12. It builds `web`, `old`
/// for Python 3.11 only, and `driver` of the extra `db`. It takes the published wheel of `closed`.
public final class StoredProjectFixture implements AutoCloseable {
  public static final String SETTINGS = "pyproject.toml";
  public static final String VERIFIED_FILE = "verified-uv.txt";

  public final Path root;
  public final WheelBuildService engine;

  /// @param cache a cache directory that the tests of a class share, so that only the first one
  ///   examines this machine
  public StoredProjectFixture(Path root, Path cache) throws IOException {
    this.root = root;
    PathUtils.copyDirectory(Path.of("src/test/released/dfaa0efc/synced"), root);
    append(
        SETTINGS,
        """
        [tool.asaman.sync."uv.lock"]
        python = ["3.11", "3.12"]
        extras = ["db"]
        only-binary = ["closed"]
        build-rules = 2
        """);
    engine =
        new WheelBuildService(
            cache,
            "asaman",
            TestPrerequisites.findUv(),
            System.getenv(),
            WheelChecks.ALL,
            RemoteBuildClient::connect);
  }

  /// Returns the path of a package's wheel, relative to the project.
  public static String wheelOf(String name) {
    return "wheels/" + name + "-1.0-py3-none-any.whl";
  }

  public void append(String file, String text) throws IOException {
    Files.writeString(
        root.resolve(file), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  public void replace(String file, String pattern, String replacement) throws IOException {
    String text = Files.readString(root.resolve(file));
    assertThat(text).containsPattern(pattern);
    Files.writeString(root.resolve(file), text.replaceFirst(pattern, replacement));
  }

  /// Returns the request of a sync, whose command-line options `options` adds.
  public SyncRequest request(SyncRequest.Mode mode, UnaryOperator<BuildRequest> options) {
    ProjectLayout layout = ProjectFinder.find(root);
    BuildRequest saved =
        BuildRequest.of(layout.input(), layout.output()).withPackages(layout.storedChoice());
    return SyncRequest.of(layout, options.apply(saved), mode);
  }

  public SyncPlan plan(SyncRequest request) throws InterruptedException {
    return Sync.plan(request, engine, ProgressListener.withoutRepeats(_ -> {}));
  }

  public SyncPlan plan() throws InterruptedException {
    return plan(request(SyncRequest.Mode.DEFAULT, UnaryOperator.identity()));
  }

  @Override
  public void close() {
    engine.close();
  }
}
