package org.asaman.proof.evidence;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.files.AtomicFile;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.recipe.RebuildRecipe;
import org.asaman.proof.recipe.RebuiltWheelInfo;

/// A folder of signed statements: `PROJECT/VERSION/WHEEL/` holds what is said of a wheel. Copied to
/// any web server, others can use it as it is.
public record AttestationFolder(Path root, AttestationAuthor author) {
  /// How the name of a built wheel ends that is beside the statement on it.
  static final String WHEEL = ".whl";

  static final String KEYS = "keys";

  /// Where a statement on a wheel is, below the folder.
  static String path(WheelName wheel, String kind, String name, String suffix) {
    return folder(wheel) + "/" + kind + "-" + name + suffix;
  }

  /// Whether a file is called like the statements in such a folder.
  static boolean isStatement(String name) {
    return name.matches("(build|rebuild|summary)-[0-9a-f]{16}\\.sigstore\\.json");
  }

  /// Where everything on a wheel is.
  public static String folder(WheelName wheel) {
    return wheel.name() + "/" + wheel.version() + "/" + wheel.fileName();
  }

  /// Adds a wheel of `asaman build`, with the wheel itself: others can then see what differs.
  public void add(BuildRecord record, Path file) {
    WheelName wheel = WheelName.parse(record.wheel().filename());
    String text = author.text(SlsaProvenance.of(record, author));
    write(path(wheel, SlsaProvenance.Kind.BUILD.word, author.name(), author.suffix()), text);
    copy(path(wheel, SlsaProvenance.Kind.BUILD.word, author.name(), WHEEL), file);
    index(wheel);
  }

  /// Adds what came of rebuilding a published wheel.
  public void add(
      RebuildRecipe recipe,
      RebuiltWheelInfo rebuilt,
      SlsaProvenance.Published published,
      Optional<TrustedBuilderVotes> votes) {
    WheelName wheel = WheelName.parse(published.file());
    String path = path(wheel, SlsaProvenance.Kind.REBUILD.word, author.name(), author.suffix());
    String text = author.text(SlsaProvenance.of(recipe, rebuilt, published, author));
    write(path, text);
    TrustedBuilderVotes.File own = new TrustedBuilderVotes.File(path, Digest.ofUtf8(text).hash());
    if (published.result().compareTo(WheelMatchLevel.EQUIVALENT) <= 0) {
      add(
          wheel,
          published.sha256(),
          Optional.of(published.result()),
          Optional.of(own),
          votes,
          published.repository());
    } else {
      withdraw(wheel);
    }
  }

  /// Takes back an earlier summary on a wheel.
  public void withdraw(WheelName wheel) {
    if (Files.isDirectory(root.resolve(folder(wheel)))) {
      delete(path(wheel, SlsaVerificationSummary.WORD, author.name(), author.suffix()));
      index(wheel);
    }
  }

  /// Adds a file as it is, such as what another builder signed.
  public void copy(String path, Path file) {
    write(path, out -> Files.copy(file, out));
  }

  /// Adds a summary on a published wheel that matches its source, unless its repository was asked
  /// for and is not verified.
  ///
  /// @param result of the rebuild here, if there was one
  /// @param own what was said of that rebuild
  public void add(
      WheelName wheel,
      String sha256,
      Optional<WheelMatchLevel> result,
      Optional<TrustedBuilderVotes.File> own,
      Optional<TrustedBuilderVotes> votes,
      Optional<GitRepositoryCheckResult> repository) {
    if (repository
        .filter(outcome -> outcome.status() != GitRepositoryCheckResult.Status.VERIFIED)
        .isPresent()) {
      withdraw(wheel);
      return;
    }
    InTotoStatement summary =
        SlsaVerificationSummary.of(wheel, sha256, result, own, votes, repository, author);
    write(
        path(wheel, SlsaVerificationSummary.WORD, author.name(), author.suffix()),
        author.text(summary));
    index(wheel);
  }

  /// Writes the statement on a wheel beside it.
  public static void beside(Path wheel, BuildRecord record, AttestationAuthor author) {
    String name = wheel.getFileName() + author.suffix();
    new AttestationFolder(wheel.resolveSibling(""), author)
        .write(name, author.text(SlsaProvenance.of(record, author)));
  }

  /// Writes the pages that lead to a wheel's statements, and the public key that they are checked
  /// with.
  private void index(WheelName wheel) {
    author
        .key()
        .ifPresent(key -> write(KEYS + "/" + author.name() + ".pem", key.verifyingKey().toPem()));
    List<String> parts = List.of(folder(wheel).split("/"));
    for (int depth = 0; depth <= parts.size(); depth++) {
      String folder = String.join("/", parts.subList(0, depth));
      write(
          Path.of(folder, AttestationHtmlPageFormatter.INDEX).toString(),
          new AttestationHtmlPageFormatter(
                  root.resolve(folder),
                  parts.subList(0, depth),
                  author.key().map(SigningKey::verifyingKey))
              .of(list(folder)));
    }
  }

  private List<String> list(String folder) {
    try (Stream<Path> files = Files.list(root.resolve(folder))) {
      return files
          .map(file -> file.getFileName() + (Files.isDirectory(file) ? "/" : ""))
          .filter(name -> !name.startsWith(".") && !name.equals(AttestationHtmlPageFormatter.INDEX))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private void write(String path, String text) {
    write(path, out -> out.write(text.getBytes(UTF_8)));
  }

  private void write(String path, AtomicFile.ContentWriter content) {
    Path target = root.resolve(path);
    try {
      requireInside(target);
      Files.createDirectories(target.resolveSibling(""));
      AtomicFile.writeWorldReadable(target, content);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /// A folder that came with a project may hold links to anywhere.
  private void requireInside(Path target) {
    Path folder = root;
    for (Path part : root.relativize(target)) {
      if (!folder.equals(root) && Files.isSymbolicLink(folder)) {
        throw AsamanException.badFile(folder, "is a link to another place", Hint.of("remove it"));
      }
      folder = folder.resolve(part);
    }
  }

  private void delete(String path) {
    try {
      requireInside(root.resolve(path));
      Files.deleteIfExists(root.resolve(path));
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private AsamanException failed(IOException e) {
    return AsamanException.badFile(root, "cannot be written", e, Hint.of("name another folder"));
  }
}
