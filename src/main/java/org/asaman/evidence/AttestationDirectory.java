package org.asaman.evidence;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.check.result.recipe.RebuiltWheelInfo;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.files.AtomicFile;

/// A directory of signed attestations, with one `PROJECT/VERSION/WHEEL/` subdirectory per wheel.
/// Any static web server can publish the directory unchanged.
public record AttestationDirectory(Path root, AttestationAuthor author) {
  /// The file name suffix of a built wheel that is stored next to its attestation.
  static final String WHEEL_SUFFIX = ".whl";

  static final String KEYS_DIRECTORY = "keys";

  /// Returns the relative path of an attestation, such as
  /// `PROJECT/VERSION/WHEEL/build-KEYID.sigstore.json`.
  static String attestationPath(WheelName wheel, String kind, String authorId, String suffix) {
    return wheelDirectory(wheel) + "/" + kind + "-" + authorId + suffix;
  }

  /// Returns true for the file name of a signed attestation, such as `build-KEYID.sigstore.json`.
  static boolean isAttestationFileName(String name) {
    return name.matches("(build|rebuild|summary)-[0-9a-f]{16}\\.sigstore\\.json");
  }

  /// Returns the relative directory that holds a wheel's attestations: `PROJECT/VERSION/WHEEL`.
  public static String wheelDirectory(WheelName wheel) {
    return wheel.name() + "/" + wheel.version() + "/" + wheel.fileName();
  }

  /// Stores the SLSA provenance of a wheel from `asaman build`. Also stores the wheel, so that
  /// others can compare it with their own build.
  public void addBuildProvenance(BuildRecord record, Path file) {
    WheelName wheel = WheelName.parse(record.wheel().filename());
    String text = author.serialize(SlsaProvenance.createBuildStatement(record, author));
    String kind = SlsaProvenance.BuildType.BUILD.label;
    write(authorStatementPath(wheel, kind), text);
    copyFile(attestationPath(wheel, kind, author.shortId(), WHEEL_SUFFIX), file);
    writeIndexPages(wheel);
  }

  /// Updates the attestations of a published wheel after a rebuild. They state how the wheel was
  /// rebuilt and whether it passed verification.
  ///
  /// @param recipe the inputs and settings of the rebuild
  public void addRebuildProvenance(
      RebuildRecipe recipe,
      RebuiltWheelInfo rebuiltWheel,
      SlsaProvenance.PublishedWheelComparison comparison,
      Optional<TrustedBuilderResults> otherBuilderResults) {
    WheelName wheel = WheelName.parse(comparison.fileName());
    String path = authorStatementPath(wheel, SlsaProvenance.BuildType.REBUILD.label);
    String text =
        author.serialize(
            SlsaProvenance.createRebuildStatement(recipe, rebuiltWheel, comparison, author));
    write(path, text);
    TrustedBuilderResults.AttestationStoreFile localProvenance =
        new TrustedBuilderResults.AttestationStoreFile(path, Digest.ofUtf8(text).hash());
    if (comparison.result().compareTo(WheelMatchLevel.EQUIVALENT) <= 0) {
      updateVerificationSummary(
          wheel,
          comparison.sha256(),
          Optional.of(comparison.result()),
          Optional.of(localProvenance),
          otherBuilderResults,
          comparison.repositoryCheck());
    } else {
      // The wheel failed, so withdraw any earlier attestation that it passed.
      deleteVerificationSummary(wheel);
    }
  }

  /// Deletes the attestation in which [#author] stated that the wheel passed verification, if there
  /// is one.
  public void deleteVerificationSummary(WheelName wheel) {
    if (Files.isDirectory(root.resolve(wheelDirectory(wheel)))) {
      delete(authorStatementPath(wheel, SlsaVerificationSummary.FILE_NAME_LABEL));
      writeIndexPages(wheel);
    }
  }

  /// Copies a file, such as another builder's attestation, to `path` inside this directory.
  public void copyFile(String path, Path file) {
    write(path, out -> Files.copy(file, out));
  }

  /// Writes the attestation that a published wheel passed verification. If `repositoryCheck`
  /// failed, the wheel has not passed, so the attestation is deleted instead.
  ///
  /// @param rebuildResult the result of rebuilding the wheel on this machine, if it was rebuilt
  /// @param repositoryCheck the result of comparing the release with its Git repository, if they
  ///   were compared
  public void updateVerificationSummary(
      WheelName wheel,
      String sha256,
      Optional<WheelMatchLevel> rebuildResult,
      Optional<TrustedBuilderResults.AttestationStoreFile> rebuildAttestation,
      Optional<TrustedBuilderResults> otherBuilderResults,
      Optional<GitRepositoryCheckResult> repositoryCheck) {
    if (repositoryCheck.filter(checkResult -> !checkResult.isVerified()).isPresent()) {
      deleteVerificationSummary(wheel);
      return;
    }
    InTotoStatement summary =
        SlsaVerificationSummary.createStatement(
            wheel,
            sha256,
            rebuildResult,
            rebuildAttestation,
            otherBuilderResults,
            repositoryCheck,
            author);
    write(
        authorStatementPath(wheel, SlsaVerificationSummary.FILE_NAME_LABEL),
        author.serialize(summary));
    writeIndexPages(wheel);
  }

  /// Writes a wheel's SLSA provenance into the directory that contains the wheel.
  public static void writeProvenanceNextToWheel(
      Path wheel, BuildRecord record, AttestationAuthor author) {
    String name = wheel.getFileName() + author.fileSuffix();
    new AttestationDirectory(wheel.resolveSibling(""), author)
        .write(name, author.serialize(SlsaProvenance.createBuildStatement(record, author)));
  }

  private String authorStatementPath(WheelName wheel, String kind) {
    return attestationPath(wheel, kind, author.shortId(), author.fileSuffix());
  }

  /// Regenerates the `index.html` of the wheel's directory and of each parent directory up to the
  /// root. Also writes the public key file that the pages link to.
  private void writeIndexPages(WheelName wheel) {
    author
        .signingKey()
        .ifPresent(key ->
            write(KEYS_DIRECTORY + "/" + author.shortId() + ".pem", key.verifyingKey().toPem()));
    List<String> pathSegments = List.of(wheelDirectory(wheel).split("/"));
    for (int depth = 0; depth <= pathSegments.size(); depth++) {
      String directory = String.join("/", pathSegments.subList(0, depth));
      write(
          Path.of(directory, AttestationHtmlPageFormatter.INDEX_FILE_NAME).toString(),
          new AttestationHtmlPageFormatter(
                  root.resolve(directory),
                  pathSegments.subList(0, depth),
                  author.signingKey().map(SigningKey::verifyingKey))
              .formatPage(listDirectory(directory)));
    }
  }

  private List<String> listDirectory(String directory) {
    try (Stream<Path> files = Files.list(root.resolve(directory))) {
      return files
          .map(file -> file.getFileName() + (Files.isDirectory(file) ? "/" : ""))
          .filter(name ->
              !name.startsWith(".") && !name.equals(AttestationHtmlPageFormatter.INDEX_FILE_NAME))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw createWriteError(e);
    }
  }

  private void write(String path, String text) {
    write(path, out -> out.write(text.getBytes(UTF_8)));
  }

  private void write(String path, AtomicFile.ContentWriter content) {
    Path target = root.resolve(path);
    try {
      rejectSymlinkedParents(target);
      Files.createDirectories(target.resolveSibling(""));
      AtomicFile.writeWorldReadable(target, content);
    } catch (IOException e) {
      throw createWriteError(e);
    }
  }

  /// Throws if a directory between the root and `target` is a symlink. An untrusted checkout could
  /// use symlinks to redirect writes anywhere.
  private void rejectSymlinkedParents(Path target) {
    Path directory = root;
    for (Path segment : root.relativize(target)) {
      if (!directory.equals(root) && Files.isSymbolicLink(directory)) {
        throw AsamanException.badFile(
            directory,
            "refusing to write attestations through a symbolic link",
            Hint.of("find out who created the link, and remove it"));
      }
      directory = directory.resolve(segment);
    }
  }

  private void delete(String path) {
    try {
      rejectSymlinkedParents(root.resolve(path));
      Files.deleteIfExists(root.resolve(path));
    } catch (IOException e) {
      throw createWriteError(e);
    }
  }

  private AsamanException createWriteError(IOException e) {
    return AsamanException.badFile(
        root,
        "failed to write the attestations",
        e,
        Hint.of("check the directory's permissions, or choose another directory"));
  }
}
