package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `asaman key`: makes a key to sign results with, and shows its public half.
@Command(
    name = "key",
    customSynopsis = {"asaman key new FILE", "       asaman key show FILE"},
    header = "Make a key to sign results with, or show its public half.",
    description =
        "asaman encrypts the key with a passphrase, which it asks for or takes from"
            + " ASAMAN_KEY_PASSPHRASE. Keys of openssl and ssh-keygen work too (ECDSA P-256 and"
            + " Ed25519).",
    exitCodeList = "0:the key was made or shown",
    footer = {"asaman key new builder.pem", "asaman verify --sign builder.pem"})
public final class KeyCommand extends ProgramCommand {
  private static final String VARIABLE = "ASAMAN_KEY_PASSPHRASE";

  /// What to do with a key.
  enum Action {
    NEW,
    SHOW;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(index = "0", paramLabel = "ACTION", description = "new or show.")
  private Action action = Action.SHOW;

  @Parameters(index = "1", paramLabel = "FILE", description = "The file of the key.")
  private Path file = Path.of("");

  @Option(names = "--pem", description = "Show the public half as openssl and cosign read it.")
  private boolean pem;

  @Override
  public Integer call() {
    VerifyingKey key =
        action == Action.NEW
            ? make()
            : SigningKey.readVerifyingKey(file, () -> passphrase(console, file));
    if (pem) {
      console.lines(key.toPem());
    } else {
      console.line(key.toString());
    }
    return ExitCode.OK;
  }

  private VerifyingKey make() {
    throwUsageIf(Files.exists(file), file + " is there already", Hint.of("name a new file"));
    SigningKey key = SigningKey.generate();
    write(file, key, newPassphrase());
    console.status("wrote " + file + "; keep it secret. Others need only this line:");
    return key.verifyingKey();
  }

  /// Writes a key that only its owner can read.
  static void write(Path file, SigningKey key, char[] passphrase) {
    byte[] text = key.toPem(passphrase).getBytes(StandardCharsets.US_ASCII);
    try {
      FilePermissions.createPrivateFile(file);
    } catch (FileAlreadyExistsException _) {
      throw AsamanException.usage(file + " is there already", Hint.of("name a new file"));
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, Hint.of("name another file"));
    }
    try {
      Files.write(file, text);
    } catch (IOException e) {
      boolean _ = file.toFile().delete();
      throw AsamanException.badFile(file, "cannot be written", e, Hint.of("name another file"));
    }
  }

  private char[] newPassphrase() {
    String given = console.environment().get(VARIABLE);
    if (given != null) {
      return given.toCharArray();
    }
    char[] first = ask("Passphrase for " + file + " (empty for none): ");
    throwUsageIf(
        !Arrays.equals(first, ask("The same again: ")),
        "the two passphrases differ",
        Hint.of("run it again"));
    return first;
  }

  /// What a key is encrypted with.
  static char[] passphrase(Console console, Path file) {
    String given = console.environment().get(VARIABLE);
    return given != null ? given.toCharArray() : ask("Passphrase for " + file + ": ");
  }

  private static char[] ask(String question) {
    return Optional.ofNullable(System.console())
        .filter(java.io.Console::isTerminal)
        .flatMap(terminal -> Optional.ofNullable(terminal.readPassword("%s", question)))
        .orElseThrow(() ->
            AsamanException.usage(
                "there is no terminal to ask for the passphrase of the key",
                Hint.of("set " + VARIABLE)));
  }
}
