package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.asaman.apps.cli.terminal.AsamanVersion;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.Hint;
import org.asaman.proof.evidence.AttestationAuthor;
import picocli.CommandLine.Option;

/// Who signs the results of a command, and where the signed results go.
final class AttestationSigningOptions {
  private static final Path DEFAULT_DIRECTORY = Path.of("evidence");

  @Option(
      names = "--sign",
      paramLabel = "KEY",
      description = "Sign the results with this key. Make one with asaman key new.")
  Optional<Path> keyFile = Optional.empty();

  @Option(
      names = "--evidence",
      paramLabel = "DIR",
      description =
          "Put signed results into this folder. Copied to a web server, others can use it (default:"
              + " evidence; for asaman build, beside each wheel).")
  Optional<Path> directory = Optional.empty();

  /// The key is read, and its passphrase asked for, before the work begins.
  Optional<SigningKey> readKey(Console console) {
    throwUsageIf(
        directory.isPresent() && keyFile.isEmpty(),
        "--evidence is for signed results",
        Hint.of("name your key with --sign KEY"));
    return keyFile.map(
        file -> SigningKey.read(file, () -> KeyCommand.readPassphrase(console, file)));
  }

  /// Who signs now, when the work is done.
  static AttestationAuthor createAuthor(Optional<SigningKey> key) {
    return AttestationAuthor.atCurrentTime(key, AsamanVersion.nameAndVersion());
  }

  /// A folder that came with a project may be a link to anywhere.
  Path resolveDirectory() {
    throwUsageIf(
        directory.isEmpty() && Files.isSymbolicLink(DEFAULT_DIRECTORY),
        DEFAULT_DIRECTORY + " is a link to another place",
        Hint.of("remove the link, or name another folder"));
    return directory.orElse(DEFAULT_DIRECTORY);
  }
}
