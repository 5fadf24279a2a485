package org.asaman.build.execution.remote;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.formats.problem.Message;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.python.PythonLdLibraryPath;

/// A connection to a server that either runs builds on its workers or only caches their results.
public interface BuildServer extends AutoCloseable {
  /// Connects to a server and checks its capabilities. The command line supplies it.
  interface Connector {
    BuildServer connect(
        RemoteConnectionOptions options,
        Usage usage,
        String clientNameAndVersion,
        DiskCacheStore store,
        Consumer<Message> warnings)
        throws InterruptedException;
  }

  /// Describes how asaman uses the remote server.
  ///
  /// @param executesActions true if the server runs the builds; false if it only caches their
  ///   results
  /// @param cachePolicy whether the server may return a cached result instead of building again
  record Usage(boolean executesActions, CachePolicy cachePolicy, int jobs) {}

  /// The Python interpreter and files that a remote worker must have to run builds.
  ///
  /// @param files local files of which the worker must have identical copies; needed only if
  ///   `rootfs` is empty
  /// @param rootfs the root file system to upload for the builds
  record WorkerRequirements(
      String interpreter,
      PythonLdLibraryPath libraryPath,
      List<Path> files,
      Optional<RootfsDirectory> rootfs) {}

  /// The results of build steps that a server keeps.
  interface ResultCache {
    /// Returns the server's URL and the `--remote-property` values. Local cache keys include this
    /// text, to keep the results of different servers apart.
    String serverIdentity();

    /// Looks up a build step's result on the server, and downloads the output files into the local
    /// cache. Returns empty if the server has no successful result, or if the files are
    /// unavailable.
    Optional<BuildActionResult> get(BuildAction action) throws InterruptedException;

    /// Uploads a successful result and its files, unless the remote cache is read-only. A failed
    /// upload causes one warning and disables further uploads.
    void put(BuildAction action, BuildActionResult result) throws InterruptedException;
  }

  String name();

  long bytesSent();

  long bytesReceived();

  ResultCache actionCache();

  /// Returns true if the server is used to run builds, and false if it is used only as a cache.
  boolean executesActions();

  BuildActionExecutor executor(WorkerRequirements requirements);

  /// Returns the versions of the compilers and other system tools on the remote workers. Returns
  /// [SystemToolchain#NONE] if builds bring their own root file system.
  SystemToolchain toolchain(WorkerRequirements requirements);

  @Override
  void close();
}
