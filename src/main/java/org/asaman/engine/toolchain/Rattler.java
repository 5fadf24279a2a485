package org.asaman.engine.toolchain;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.asaman.engine.exec.Toolchains;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.process.ChildProcess;
import org.asaman.engine.process.SearchPath;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.store.NewFolder;
import org.asaman.engine.store.Resource;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import tools.jackson.databind.json.JsonMapper;

/// Runs py-rattler, the conda project's client. Its wheel is pinned, and comes from the user's
/// package index.
public final class Rattler {
  static final String FILE =
      "py_rattler-0.30.0-cp310-abi3-manylinux2014_x86_64.manylinux_2_17_x86_64.whl";
  private static final Digest WHEEL =
      new Digest("01f325df4a174af9f7ebdc286f2c8dcda71f9719d2c3a96c8d6768aa76714a6d", 26_713_077);
  private static final String CHANNEL = "conda-forge";
  private static final int OLDEST_PYTHON = 10;
  private static final int NO_SOLUTION = 3;
  private static final int WITHDRAWN = 4;
  private static final Duration LIMIT = Duration.ofMinutes(30);
  private final Store store;
  private final PackageIndex index;
  private final Interpreter interpreter;
  private final Supplier<SortedMap<String, String>> network;
  private final String source;
  private final Lazy<List<String>> command = new Lazy<>(this::command);

  /// Holds the index of the channel, so that a run downloads it once.
  private final Lazy<Path> indexCache;

  /// What `client.py` can do.
  enum Task {
    VERSIONS,
    SOLVE,
    CHOOSE,
    LIBRARIES,
    DEPENDENCIES,
    DOWNLOAD,
    UNPACK
  }

  /// @param network the variables that name proxies and certificates
  public Rattler(
      Store store,
      PackageIndex index,
      Interpreter interpreter,
      Supplier<SortedMap<String, String>> network,
      Optional<String> mirror) {
    this.store = store;
    this.index = index;
    this.indexCache = new Lazy<>(() -> store.temporaryFolder("conda-index"));
    this.interpreter = interpreter;
    this.network = network;
    this.source =
        mirror
            .map(text ->
                text.contains("://") ? text : Path.of(text).toAbsolutePath().toUri().toString())
            .orElse(CHANNEL);
  }

  /// The channel or its mirror, without a password or token.
  String source() {
    return source.replaceAll("(?<=://).*@|/t/[^/]+", "");
  }

  Digest wheel() {
    if (store.has(WHEEL)) {
      return WHEEL;
    }
    DistributionFile file =
        index.project(ProjectName.of("py-rattler")).stream()
            .flatMap(project -> project.files().stream())
            .filter(one -> one.filename().equals(FILE))
            .findFirst()
            .orElseThrow(() ->
                new AsamanException(
                    new Problem.BadTool(
                        FILE,
                        "is needed for toolchains, and your index does not have it",
                        "name an index that has it with --with-index URL")));
    return index.download(file, List.of(new Hash("sha256", WHEEL.hash())), store);
  }

  /// Runs a task in `folder`, and returns the lines of its answer.
  List<String> run(Task task, List<String> items, Path folder) {
    return run(task, items, folder, () -> {});
  }

  /// Unpacks an archive into a new folder beside it.
  ///
  /// @param check is called again and again, and may throw to end the work
  void unpack(String archive, Path target, Runnable check) {
    var _ =
        run(
            Task.UNPACK,
            List.of(archive, target.toString()),
            Objects.requireNonNull(target.getParent()),
            check);
  }

  private List<String> run(Task task, List<String> items, Path folder, Runnable check) {
    SortedMap<String, String> variables =
        new TreeMap<>(
            Map.of("HOME", folder.toString(), "TMPDIR", folder.toString(), "LC_ALL", "C.UTF-8"));
    if (task != Task.UNPACK) {
      variables.putAll(network.get());
    }
    String request =
        JsonMapper.shared()
            .writeValueAsString(
                Map.of(
                    "task",
                    task.name().toLowerCase(Locale.ROOT),
                    "items",
                    items,
                    "source",
                    source,
                    "cache",
                    indexCache.get().toString()));
    try {
      ChildProcess.Ended ended =
          new ChildProcess(
                  command.get(),
                  interpreterFits() ? interpreter.libraryPath().addTo(variables) : variables,
                  folder,
                  request,
                  LIMIT)
              .run(
                  ChildProcess::text,
                  _ -> {
                    check.run();
                    return false;
                  });
      if (ended.exitCode() != 0) {
        throw new AsamanException(problem(task, items, ended));
      }
      return ended.output().strip().lines().toList();
    } catch (IOException | TimeoutException e) {
      throw new AsamanException(
          new Problem.BadTool(
              "py-rattler", "failed (" + e.getMessage() + ")", "run the command again"),
          e);
    }
  }

  private Problem problem(Task task, List<String> items, ChildProcess.Ended ended) {
    String text = ended.errors().strip().replaceAll("\\s+", " ");
    String why = " (" + text.substring(0, Math.min(300, text.length())) + ")";
    if (task == Task.UNPACK) {
      return new Problem.BadArchive(items.getFirst(), "", "cannot be unpacked" + why);
    }
    if (ended.exitCode() == WITHDRAWN) {
      return new Problem.BadFile(
          source(),
          "no longer lists a package that your lock pins" + why,
          "run asaman lock --upgrade");
    }
    return ended.exitCode() == NO_SOLUTION
        ? new Problem.NotFound(
            "a toolchain with these versions",
            "in " + source() + why,
            "choose other versions, or another --toolchain-mirror")
        : new Problem.IndexFailed(
            source(),
            "cannot be read" + why,
            "check your network and --toolchain-mirror"
                + (task == Task.DOWNLOAD
                    ? "; if the channel has deleted the file, run asaman lock --upgrade"
                    : ""));
  }

  private List<String> command() {
    String python = python().toString();
    NewFolder library = new NewFolder(store.temporaryFolder("rattler"));
    try (java.util.zip.ZipFile zip = new java.util.zip.ZipFile(store.path(wheel()).toFile())) {
      for (var entry : zip.stream().filter(one -> !one.isDirectory()).toList()) {
        Files.copy(zip.getInputStream(entry), library.place(entry.getName()));
      }
    } catch (IOException e) {
      throw AsamanException.badFile(library.path(), "cannot be written", e, "check the disk");
    }
    return List.of(
        python,
        "-I",
        "-S",
        "-c",
        Resource.text(Rattler.class, "client.py"),
        library.path().toString(),
        Platform.PINNED.condaFolder());
  }

  /// The Python of a root never runs the client: other builds use what it unpacks.
  private boolean interpreterFits() {
    return interpreter.site().identity().isEmpty()
        && interpreter.tags().stream()
            .anyMatch(tag -> tag.toString().startsWith("cp3" + OLDEST_PYTHON + "-abi3-"));
  }

  private Path python() {
    if (interpreterFits()) {
      return interpreter.binary();
    }
    SearchPath system = SearchPath.of(Map.of("PATH", Toolchains.SYSTEM_PATH));
    return IntStream.range(OLDEST_PYTHON, 30)
        .boxed()
        .flatMap(minor -> system.find("python3." + minor).stream())
        .findFirst()
        .or(Interpreter::launcher)
        .orElseThrow(() ->
            new AsamanException(
                new Problem.BadTool(
                    "py-rattler",
                    "needs CPython 3."
                        + OLDEST_PYTHON
                        + " or newer on this machine to fetch toolchains",
                    "install it with your system's package manager")));
  }
}
