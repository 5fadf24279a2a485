package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.asaman.cli.terminal.AsamanVersion;
import org.asaman.cli.terminal.Console;
import org.asaman.evidence.AttestationAuthor;
import org.asaman.evidence.AttestationDirectory;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.Hint;
import picocli.CommandLine.Option;

/// The `--sign` and `--evidence` options, which name the signing key and the output directory for
/// attestations.
final class AttestationSigningOptions {
  private static final Path DEFAULT_DIRECTORY = Path.of("evidence");

  @Option(
      names = "--sign",
      paramLabel = "KEY",
      description = "Sign the results with this private key file (see `asaman key new`).")
  Optional<Path> keyFile = Optional.empty();

  @Option(
      names = "--evidence",
      paramLabel = "DIR",
      description =
          "Write signed results to this directory, which you can publish on a web server"
              + " (default: ./evidence, or next to each wheel for `asaman build`).")
  Optional<Path> directory = Optional.empty();

  /// Reads the private key named by `--sign`, if any. Call this before building, so that the user
  /// need not wait for the passphrase prompt.
  Optional<SigningKey> readKey(Console console) {
    throwUsageIf(
        directory.isPresent() && keyFile.isEmpty(),
        "`--evidence` requires `--sign`",
        Hint.of("pass your private key file with `--sign`"));
    return keyFile.map(
        file -> SigningKey.read(file, () -> KeyCommand.readPassphrase(console, file)));
  }

  /// Returns the author details to put into an attestation: the signing key, the asaman version and
  /// the current time.
  ///
  /// @param key the signing key, or empty for an unsigned attestation
  static AttestationAuthor createAuthor(Optional<SigningKey> key) {
    return AttestationAuthor.atCurrentTime(key, AsamanVersion.nameAndVersion());
  }

  /// Returns the writer that signs attestations with `key`, and saves them in [#resolveDirectory].
  AttestationDirectory openDirectory(SigningKey key) {
    return new AttestationDirectory(resolveDirectory(), createAuthor(Optional.of(key)));
  }

  /// Returns the output directory for attestations: the `--evidence` value, or `./evidence` by
  /// default.
  Path resolveDirectory() {
    // An untrusted project could contain a symbolic link named `evidence`, to make asaman write
    // outside the project.
    throwUsageIf(
        directory.isEmpty() && Files.isSymbolicLink(DEFAULT_DIRECTORY),
        DEFAULT_DIRECTORY + " is a symbolic link, so signed results cannot be written to it",
        Hint.of("remove the link, or pass another directory with `--evidence`"));
    return directory.orElse(DEFAULT_DIRECTORY);
  }
}
