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

/// The `--sign` and `--evidence` options, which name the signing key and the output directory for
/// attestations.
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

  /// Reads the `--sign` key, if any. Call this before the builds start, because it may prompt for a
  /// passphrase.
  Optional<SigningKey> readKey(Console console) {
    throwUsageIf(
        directory.isPresent() && keyFile.isEmpty(),
        "--evidence is for signed results",
        Hint.of("name your key with --sign KEY"));
    return keyFile.map(
        file -> SigningKey.read(file, () -> KeyCommand.readPassphrase(console, file)));
  }

  /// Returns the signer details for an attestation: the key, the asaman version and the current
  /// time.
  static AttestationAuthor createAuthor(Optional<SigningKey> key) {
    return AttestationAuthor.atCurrentTime(key, AsamanVersion.nameAndVersion());
  }

  /// Returns the output directory for attestations. The default `evidence` directory must not be a
  /// symbolic link, because an untrusted project could point the link anywhere.
  Path resolveDirectory() {
    throwUsageIf(
        directory.isEmpty() && Files.isSymbolicLink(DEFAULT_DIRECTORY),
        DEFAULT_DIRECTORY + " is a link to another place",
        Hint.of("remove the link, or name another folder"));
    return directory.orElse(DEFAULT_DIRECTORY);
  }
}
