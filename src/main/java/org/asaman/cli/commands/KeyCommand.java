package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.asaman.cli.terminal.Console;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.host.files.FilePermissions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `asaman key`, which generates a signing key or prints the public key of an existing
/// key file.
@Command(
    name = "key",
    customSynopsis = {"asaman key new FILE", "asaman key show FILE"},
    header = "Create a signing key, or show its public key.",
    description =
        "The private key is encrypted with a passphrase, which asaman prompts for or"
            + " reads from ASAMAN_KEY_PASSPHRASE. ECDSA P-256 and Ed25519 keys from openssl or"
            + " ssh-keygen work too.",
    exitCodeList = "0:the key was created or shown",
    footer = {"asaman key new builder.pem", "asaman verify --sign builder.pem"})
public final class KeyCommand extends AbstractCliCommand {
  private static final String PASSPHRASE_VARIABLE = "ASAMAN_KEY_PASSPHRASE";

  /// The first argument of `asaman key`: `new` generates a key, and `show` prints a public key.
  enum Action {
    NEW,
    SHOW;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(
      index = "0",
      paramLabel = "ACTION",
      description = "new (create a key) or show (print its public key).")
  private Action action = Action.SHOW;

  @Parameters(index = "1", paramLabel = "FILE", description = "The path of the key file.")
  private Path keyFile = Path.of("");

  @Option(names = "--pem", description = "Print the public key as PEM, for openssl and cosign.")
  private boolean printAsPem;

  @Override
  public Integer call() {
    VerifyingKey key =
        action == Action.NEW
            ? generateKeyFile()
            : SigningKey.readVerifyingKey(keyFile, () -> readPassphrase(console, keyFile));
    if (printAsPem) {
      console.printLines(key.toPem());
    } else {
      console.printLine(key.toString());
    }
    return ExitCode.OK;
  }

  private VerifyingKey generateKeyFile() {
    throwUsageIf(
        Files.exists(keyFile),
        keyFile + " already exists",
        Hint.of("pass a different file name for the new key"));
    SigningKey key = SigningKey.generate();
    writePrivateKey(keyFile, key, readNewPassphrase());
    console.status("wrote the private key to " + keyFile);
    console.hint(Hint.of("keep that file secret, and share only the public key below"));
    return key.verifyingKey();
  }

  /// Writes the key as a new PEM file that only its owner can read. Fails if the file already
  /// exists.
  static void writePrivateKey(Path keyFile, SigningKey key, char[] passphrase) {
    byte[] pemBytes = key.toPem(passphrase).getBytes(StandardCharsets.US_ASCII);
    try {
      FilePermissions.createPrivateFile(keyFile);
    } catch (FileAlreadyExistsException _) {
      throw AsamanException.usage(
          keyFile + " already exists", Hint.of("pass a different file name for the new key"));
    } catch (IOException e) {
      throw createWriteError(keyFile, e);
    }
    try {
      Files.write(keyFile, pemBytes);
    } catch (IOException e) {
      boolean _ = keyFile.toFile().delete();
      throw createWriteError(keyFile, e);
    }
  }

  private char[] readNewPassphrase() {
    String environmentPassphrase = console.environment().get(PASSPHRASE_VARIABLE);
    if (environmentPassphrase != null) {
      return environmentPassphrase.toCharArray();
    }
    char[] passphrase = promptForPassphrase("Passphrase for " + keyFile + " (empty for none): ");
    throwUsageIf(
        !Arrays.equals(passphrase, promptForPassphrase("Repeat the passphrase: ")),
        "the two passphrases differ",
        Hint.of("run the command again, and type the same passphrase twice"));
    return passphrase;
  }

  /// Returns the key's passphrase from `ASAMAN_KEY_PASSPHRASE`, or prompts on the terminal if the
  /// variable is unset.
  static char[] readPassphrase(Console console, Path keyFile) {
    String environmentPassphrase = console.environment().get(PASSPHRASE_VARIABLE);
    return environmentPassphrase != null
        ? environmentPassphrase.toCharArray()
        : promptForPassphrase("Passphrase for " + keyFile + ": ");
  }

  private static char[] promptForPassphrase(String prompt) {
    return Optional.ofNullable(System.console())
        .filter(java.io.Console::isTerminal)
        .flatMap(terminal -> Optional.ofNullable(terminal.readPassword("%s", prompt)))
        .orElseThrow(() ->
            AsamanException.usage(
                "cannot prompt for the key's passphrase, as there is no terminal",
                Hint.of("set the environment variable " + PASSPHRASE_VARIABLE)));
  }

  private static AsamanException createWriteError(Path keyFile, IOException e) {
    return AsamanException.badFile(
        keyFile,
        "failed to write the file",
        e,
        Hint.of("check that its directory exists and is writable"));
  }
}
