package org.asaman.build.toolchain.hermetic;

import java.time.Duration;
import java.util.regex.Pattern;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.sdist.SourceTextFileReader;

/// Estimates the CPU time needed to compile an sdist, without running any of the package's code.
public final class CompileTimeEstimator {
  private static final Duration CONFIGURE_TIME = Duration.ofMinutes(1);

  /// The time for each crate in `Cargo.lock`. It lists crates for other systems and for tests too.
  private static final Duration TIME_PER_CRATE = Duration.ofSeconds(1);

  /// The time for a Rust package without a `Cargo.lock`.
  private static final Duration TYPICAL_RUST_BUILD = Duration.ofSeconds(90);

  /// Calibrated on the popular packages that `bench/sync/top.py` builds.
  private static final Duration TIME_PER_STATEMENT = Duration.ofMillis(2);

  /// The fixed overhead of any compilation, including bundling shared libraries into the wheel.
  private static final Duration MIN_TIME = Duration.ofSeconds(4);

  /// Matches what `setup.py` or `pyproject.toml` needs to compile anything.
  private static final Pattern EXTENSION_PATTERN =
      Pattern.compile(
          "ext[_-]modules|cffi[_-]modules|build_clib|cythonize|mypycify|hatch[-_](?:mypyc|cython)"
              + "|mesonpy|scikit[_-]build|skbuild|py[_-]build[_-]cmake"
              + "|"
              + CompiledPythonFiles.SCRIPT_SETTING_PATTERN.pattern());

  private static final Pattern PURE_BACKEND_PATTERN = Pattern.compile("(flit_core|uv_build)\\b.*");

  private final SourcePackage source;
  private final DiskCacheStore store;
  private final NativeDependencyScanner scanner;

  public CompileTimeEstimator(SourcePackage source, DiskCacheStore store) {
    this.source = source;
    this.store = store;
    this.scanner = new NativeDependencyScanner(source, store);
  }

  /// Returns true if the build scripts compile something. Having C or Rust files is not enough, as
  /// many pure packages ship them as data.
  public boolean declaresExtensions() {
    return scanner.hasRust() || EXTENSION_PATTERN.matcher(readBuildScripts()).find();
  }

  /// Returns true if no library or compiler can change the wheel: the backend cannot compile, or
  /// the source has nothing to compile.
  public boolean compilesNothing() {
    return PURE_BACKEND_PATTERN.matcher(source.buildSystem().backend()).matches()
        || !(declaresExtensions()
            || scanner.hasNativeCode()
            || !scanner.findSpeedupFlags().isEmpty());
  }

  /// Returns the estimated CPU time of the build, assuming that the build compiles something.
  public Duration estimate() {
    // The sdist of a Rust package is small, but its build compiles every crate that it uses.
    if (scanner.hasRust()) {
      long crates = scanner.countLockedCrates();
      return crates == 0 ? TYPICAL_RUST_BUILD : TIME_PER_CRATE.multipliedBy(crates);
    }
    if (source.isFolder()) {
      return MIN_TIME;
    }
    SdistCodeSize size =
        SdistCodeSize.of(
            source, () -> CompiledPythonFiles.of(scanner, this::readFromArchive), store);
    // A bundled library with its own `configure` is slow at any size: it runs hundreds of checks,
    // and then often builds and tests the library on one processor.
    boolean runsConfigure =
        size.hasConfigureScript()
            || (size.hasArchive() && readBuildScripts().contains("configure"));
    return TIME_PER_STATEMENT
        .multipliedBy(size.statements())
        .plus(runsConfigure ? CONFIGURE_TIME : MIN_TIME);
  }

  /// Returns the first 1 MiB of a file in the sdist, or `""` if there is no such file. Reads the
  /// archive itself, because the cache holds only a few files, such as `setup.py`, in extracted
  /// form.
  private String readFromArchive(String projectPath) {
    String wantedPath = source.resolveProjectPath(projectPath);
    StringBuilder text = new StringBuilder();
    new SourceTextFileReader(wantedPath::equals, (_, content) -> text.append(content))
        .readArchive(source.sdist().fileName(), source.sdist().digest(), store);
    return text.toString();
  }

  private String readBuildScripts() {
    return scanner.readProjectFile("setup.py") + "\n" + scanner.readProjectFile("pyproject.toml");
  }
}
