package org.asaman.engine.build.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.crates.RegistryCrate;
import org.asaman.engine.source.fetch.PatchedSource;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.patch.AuxiliaryFiles;
import org.asaman.engine.source.patch.OutdatedCythonFiles;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.python.CythonOutput;

/// Inspects a wheel to decide, without another build, whether one patch's changes have reached it.
///
/// @param tree the source after all patches
/// @param crates the Rust crates that the build had
record PatchEvidence(
    PatchedSource.Step step,
    SourceTree tree,
    SourcePackage source,
    List<RegistryCrate> crates,
    WheelFiles wheel,
    DiskCacheStore store) {
  private static final Pattern HEADER_PATTERN = Pattern.compile("(?i).*\\.(h|hh|hpp|hxx)");

  /// The templates and grammars from which builds generate C or Cython code.
  private static final Pattern GENERATOR_INPUT_PATTERN =
      Pattern.compile(".*\\.(y|yy|l|rl|re|inl|(c|cpp|pyx|px[di])\\.(tp|src|j2))");

  /// Whether the change to one file has reached the wheel, or what a comparison build must show.
  enum Kind {
    /// The wheel has the patched file, or the build must have used it, as with a `Cargo.lock`.
    REACHED,
    /// The change need not reach the wheel. It affects only tests, documentation or text such as
    /// comments, or it deletes a file that the wheel lacks.
    NOT_NEEDED,
    /// A later patch has restored the file.
    REVERTED,
    /// The wheel must differ in some way from a wheel built without the change.
    NEEDS_ANY_EFFECT,
    /// The wheel's machine code must differ from that of the build without the change.
    NEEDS_MACHINE_CODE
  }

  Kind classify(String path) {
    Optional<Digest> before = step.before().findFile(path);
    Optional<Digest> after = tree.findFile(path);
    if (isUndone(path)) {
      return Kind.REVERTED;
    }
    Optional<String> copy = wheel.findCopy(path, tree);
    if (copy.isPresent() && !isOnlySource(path, copy.get())) {
      return Kind.REACHED;
    }
    if (hasOnlyPatchedCrates(path)) {
      return Kind.REACHED;
    }
    // Only deleted code can be judged by its absence from the wheel. A deleted data file may have
    // been merged into another file, which the sdist then contains too.
    boolean isDeletedCode =
        after.isEmpty() && (AuxiliaryFiles.isPython(path) || AuxiliaryFiles.isCompiled(path));
    if ((isDeletedCode || AuxiliaryFiles.isOutsideWheels(path))
        && before
            .or(() -> after)
            .flatMap(content -> wheel.findCounterpart(path, content))
            .isEmpty()) {
      return after.isEmpty() && hasInstalledSibling(path) ? Kind.REACHED : Kind.NOT_NEEDED;
    }
    if (after.isPresent()
        && EffectiveText.isSame(
            path, readText(step.before(), path), readText(step.after(), path))) {
      return Kind.NOT_NEEDED;
    }
    return AuxiliaryFiles.isCython(path) || copy.filter(wheel::isShadowed).isPresent()
        ? Kind.NEEDS_MACHINE_CODE
        : Kind.NEEDS_ANY_EFFECT;
  }

  /// Whether the wheel's `copy` of a file is only source for the code that actually runs. For
  /// example, many wheels ship their `.pyx` files beside the extension modules.
  private boolean isOnlySource(String path, String copy) {
    return wheel.isShadowed(copy)
        || wheel.hasOutputOfTemplate(copy)
        || (!wheel.machineCode().isEmpty() && isCompilerInput(path) && !isHeaderForOthers(path));
  }

  private static boolean isCompilerInput(String path) {
    return AuxiliaryFiles.isCompiled(path) || GENERATOR_INPUT_PATTERN.matcher(path).matches();
  }

  /// Whether this is a header that the wheel ships for other packages to compile against. A `.pxd`
  /// file does not count if a generated C file may still hold its old content.
  private boolean isHeaderForOthers(String path) {
    return HEADER_PATTERN.matcher(path).matches()
        || (path.endsWith(".pxd") && source.cythonFiles().findOutputOf(path).isEmpty());
  }

  /// Whether `path` is a `Cargo.lock` that the build used, and the build had none of the crates
  /// that the patch removes from it. A build has no network, so it cannot download other crates.
  private boolean hasOnlyPatchedCrates(String path) {
    if (crates.isEmpty() || !source.cargo().locks().contains(path)) {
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

  /// Whether a later patch has reverted every line that this one added or removed.
  private boolean isUndone(String path) {
    if (Objects.equals(step.after().entries().get(path), tree.entries().get(path))) {
      return false;
    }
    Set<String> before = readLines(step.before(), path);
    Set<String> after = readLines(step.after(), path);
    Set<String> finalLines = readLines(tree, path);
    return Objects.equals(step.before().entries().get(path), tree.entries().get(path))
        || (!before.equals(after)
            && Stream.concat(before.stream(), after.stream())
                .filter(line -> before.contains(line) != after.contains(line))
                .allMatch(line -> before.contains(line) == finalLines.contains(line)));
  }

  private Set<String> readLines(SourceTree files, String path) {
    return readText(files, path).lines().collect(Collectors.toSet());
  }

  /// Returns the Cython sources of a generated file that this patch changes along with that file.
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
    // Cython quotes source lines in the C file, but never plain declarations. A file with only
    // declarations therefore counts as current if the module's main source does.
    boolean isCurrent =
        matchesQuotes(generatedPath, sourcePath)
            .or(() ->
                matchesQuotes(generatedPath, moduleSource)
                    .filter(_ -> !sourcePath.endsWith(".pyx")))
            .orElse(false);
    return isCurrent
        && source.cythonFiles().outputs().stream()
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
