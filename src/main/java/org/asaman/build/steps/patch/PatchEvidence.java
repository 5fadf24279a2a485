package org.asaman.build.steps.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.build.source.fetch.PatchedSource;
import org.asaman.build.source.patch.OutdatedCythonFiles;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.CythonOutput;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.RegistryCrate;
import org.asaman.host.sdist.AuxiliaryFiles;
import org.asaman.host.sdist.CargoFilePaths;
import org.asaman.host.sdist.SourceTree;

/// Inspects a wheel to decide, without another build, whether one patch's changes have reached it.
///
/// @param tree the source after all patches
/// @param crates the Rust crates that were vendored for the build
record PatchEvidence(
    PatchedSource.Step step,
    SourceTree tree,
    CargoFilePaths cargo,
    OutdatedCythonFiles cythonFiles,
    List<RegistryCrate> crates,
    WheelFiles wheel,
    DiskCacheStore store) {
  private static final Pattern PREPROCESSOR_PATTERN =
      Pattern.compile("(?m)^#(include *[<\"]|define \\w|ifn?def \\w|pragma once)");

  /// Matches the entry point of a program, or a test case of a framework for C, C++ or Rust.
  private static final Pattern TEST_CODE_PATTERN =
      Pattern.compile(
          "\\b(main|LLVMFuzzerTestOneInput|(START_)?TEST\\w*|test_\\w+)\\s*\\(|#\\[(\\w+::)?(test|bench)\\b|fuzz_target!");

  /// The templates and grammars from which builds generate C or Cython code.
  private static final Pattern GENERATOR_INPUT_PATTERN =
      Pattern.compile(".*\\.(y|yy|l|rl|re|inl|[it]pp|tcc|(c|cpp|pyx|px[di])\\.(tp|src|j2))");

  /// Whether the change to one file has reached the wheel.
  enum Kind {
    /// The wheel has the patched file, or the build must have used it, as with a `Cargo.lock`.
    REACHED,
    /// The change need not reach the wheel. It affects only tests, documentation or text such as
    /// comments, or it deletes a file that the wheel lacks.
    NOT_NEEDED,
    /// A later patch has undone some of the change.
    REVERTED,
    /// Like [#REVERTED], but for a file such as test data, which matters only if the build uses it.
    REVERTED_IF_USED,
    /// Undecided: the package must be built without the change, and the two wheels compared.
    NEEDS_BUILD
  }

  Kind classify(String path) {
    PatchedFile file = read(path);
    Optional<String> copy = wheel.findCopy(path, tree);
    boolean isDeleted = tree.findFile(path).isEmpty();
    boolean isAbsent =
        copy.isEmpty()
            && step.before()
                .findFile(path)
                .or(() -> tree.findFile(path))
                .flatMap(content -> wheel.findCounterpart(path, content))
                .isEmpty();
    if (hasOnlyPatchedCrates(path)) {
      return Kind.REACHED;
    }
    if (isAbsent && !isDeleted && isForDevelopers(file)) {
      return file.isUndone() && !AuxiliaryFiles.isDocument(path) && !AuxiliaryFiles.isPython(path)
          ? Kind.REVERTED_IF_USED
          : Kind.NOT_NEEDED;
    }
    if (file.isUndone()) {
      return Kind.REVERTED;
    }
    if (copy.isPresent() && !wheel.isShadowed(copy.get()) && !mayBeCompiledIn(path)) {
      return Kind.REACHED;
    }
    // If the patch deletes a code file and the wheel lacks it, there is nothing more to check. A
    // deleted data file needs a build without the patch, because the sdist may also contain a file
    // that was generated from it.
    if (isAbsent
        && isDeleted
        && (AuxiliaryFiles.isPython(path)
            || AuxiliaryFiles.isCompiled(path)
            || isForDevelopers(file))) {
      return hasInstalledSibling(path) ? Kind.REACHED : Kind.NOT_NEEDED;
    }
    return EffectiveText.isSame(path, file.before(), file.after())
        ? Kind.NOT_NEEDED
        : Kind.NEEDS_BUILD;
  }

  PatchedFile read(String path) {
    return new PatchedFile(
        path, readText(step.before(), path), readText(step.after(), path), readText(tree, path));
  }

  /// Whether this is a test, a document or another file that wheels do not ship. A C or Rust file
  /// must also contain test code, because its path alone does not rule out that it is compiled into
  /// an extension module.
  private boolean isForDevelopers(PatchedFile file) {
    return AuxiliaryFiles.isOutsideWheels(file.path())
        && (!mayBeCompiledIn(file.path()) || TEST_CODE_PATTERN.matcher(file.finalText()).find());
  }

  /// Whether this file may have been compiled into the wheel's machine code. Finding a patched copy
  /// of it in the wheel then proves nothing, because many wheels ship headers and `.pyx` files
  /// beside their extension modules.
  private boolean mayBeCompiledIn(String path) {
    return !wheel.machineCode().isEmpty()
        && (isCompilerInput(path)
            || (!AuxiliaryFiles.isPython(path)
                && !AuxiliaryFiles.isDocument(path)
                && PREPROCESSOR_PATTERN.matcher(readText(tree, path)).find()));
  }

  private static boolean isCompilerInput(String path) {
    return AuxiliaryFiles.isCompiled(path) || GENERATOR_INPUT_PATTERN.matcher(path).matches();
  }

  /// Whether the file `wheelPath` in the wheel can execute the code of the source file `path`. A
  /// shipped copy of a `.pyx` file cannot, for example.
  boolean mayRunAs(String path, String wheelPath) {
    if (wheel.machineCode().containsKey(wheelPath)) {
      return true;
    }
    return !AuxiliaryFiles.isCython(path)
        && wheel.findCopy(path, tree).filter(wheel::isShadowed).isEmpty()
        && (!mayBeCompiledIn(path)
            || !(isCompilerInput(wheelPath) || WheelPath.isInDistInfo(wheelPath)));
  }

  /// Whether `path` is a `Cargo.lock` that the build used, and none of the crates that the patch
  /// removes from it was vendored. Builds are offline, so only vendored crates can be in the wheel.
  private boolean hasOnlyPatchedCrates(String path) {
    if (crates.isEmpty() || !cargo.locks().contains(path)) {
      return false;
    }
    String before = readText(step.before(), path);
    String after = readText(step.after(), path);
    return crates.stream()
        .noneMatch(crate -> before.contains(crate.sha256()) && !after.contains(crate.sha256()));
  }

  /// Whether a deleted module was in a directory that the wheel installs.
  private boolean hasInstalledSibling(String path) {
    String directory = ArchiveMemberPaths.parent(path);
    return path.endsWith(".py")
        && tree.entries().keySet().stream()
            .filter(sibling ->
                sibling.endsWith(".py") && ArchiveMemberPaths.parent(sibling).equals(directory))
            .anyMatch(sibling -> wheel.findCopy(sibling, tree).isPresent());
  }

  /// Returns the Cython sources from which `generatedPath` is generated, limited to those that this
  /// patch changes.
  List<String> findPatchedSources(String generatedPath) {
    return OutdatedCythonFiles.describe(generatedPath, step.changedPaths(), tree, store)
        .map(OutdatedCythonFiles.Output::changedSources)
        .orElse(List.of());
  }

  /// Whether a generated file was made from the patched version of a Cython source, and no other
  /// generated file still has the old version.
  boolean isGeneratedFrom(String generatedPath, String sourcePath) {
    String moduleSource =
        OutdatedCythonFiles.describe(generatedPath, step.changedPaths(), tree, store)
            .orElseThrow()
            .source();
    // Cython quotes source lines in comments of the C file, so the quotes reveal which version it
    // compiled. It does not quote declarations, so a `.pxd` file may have no quotes. In that case,
    // check the quotes of the module's `.pyx` file.
    boolean isCurrent =
        matchesQuotes(generatedPath, sourcePath)
            .or(() ->
                matchesQuotes(generatedPath, moduleSource)
                    .filter(_ -> !sourcePath.endsWith(".pyx")))
            .orElse(false);
    return isCurrent
        && cythonFiles.outputs().stream()
            .allMatch(output -> matchesQuotes(output.path(), sourcePath).orElse(true));
  }

  private Optional<Boolean> matchesQuotes(String generatedPath, String sourcePath) {
    return CythonOutput.matchesQuotes(
        readText(tree, generatedPath),
        ArchiveMemberPaths.fileName(sourcePath),
        readText(tree, sourcePath));
  }

  private String readText(SourceTree files, String path) {
    return files
        .findFile(path)
        .map(content -> new String(store.read(content), ISO_8859_1))
        .orElse("");
  }
}
