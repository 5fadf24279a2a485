package org.asaman.engine.toolchain.hermetic;

import java.util.regex.Pattern;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.fetch.SourcePackage;

/// Guesses from the files of an sdist whether it takes more than about a minute to compile. It runs
/// no code of the package, and must only decide what is displayed.
public final class LongBuildDetector {
  /// The size of Pillow's code, which takes a minute of processor time.
  private static final long MIN_C_STATEMENTS = 20_000;

  /// Matches what `setup.py` or `pyproject.toml` needs to compile anything.
  private static final Pattern EXTENSION_PATTERN =
      Pattern.compile(
          "ext[_-]modules|cffi[_-]modules|build_clib|cythonize|mypycify|hatch-(?:mypyc|cython)"
              + "|mesonpy|scikit[_-]build|skbuild|py[_-]build[_-]cmake"
              + "|(?m:^(?:build|script) ?= ?.[\\w/]{1,100}\\.py)");

  private final SourcePackage source;
  private final DiskCacheStore store;
  private final NativeDependencyScanner scanner;

  public LongBuildDetector(SourcePackage source, DiskCacheStore store) {
    this.source = source;
    this.store = store;
    this.scanner = new NativeDependencyScanner(source, store);
  }

  /// Returns true if the build scripts compile something. Having C or Rust files is not enough, as
  /// many pure packages ship them as data.
  public boolean declaresExtensions() {
    return scanner.hasRust() || EXTENSION_PATTERN.matcher(readBuildScripts()).find();
  }

  /// Returns true if the build takes long, provided that it compiles at all.
  public boolean isLong() {
    // The sdist of a Rust package is small, but its build compiles every crate that it uses.
    if (scanner.hasRust()) {
      return true;
    }
    if (source.isFolder()) {
      return false;
    }
    SdistCodeSize size = SdistCodeSize.of(source.sdist(), store);
    String scripts = readBuildScripts();
    // A bundled library with its own `configure` is slow at any size: it runs hundreds of checks,
    // and then often builds and tests the library on one processor.
    return size.hasConfigureScript()
        || (size.hasArchive() && scripts.contains("configure"))
        || size.statements() + (scripts.contains("mypyc") ? size.pythonLines() : 0)
            >= MIN_C_STATEMENTS;
  }

  private String readBuildScripts() {
    return scanner.readProjectFile("setup.py") + "\n" + scanner.readProjectFile("pyproject.toml");
  }
}
