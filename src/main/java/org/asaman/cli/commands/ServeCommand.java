package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.host.files.UnixFileOwnership;
import org.asaman.server.UnverifiedWheelServingPolicy;
import org.asaman.server.WheelVerificationDatabase;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `asaman serve`, which runs a proxy package index that verifies each requested wheel
/// against its sdist.
@Command(
    name = "serve",
    customSynopsis = "asaman serve [-r FILE] [OPTIONS]",
    header = "Run a package index that verifies its wheels.",
    description =
        "pip, uv and Poetry use it like any other index. It proxies your configured"
            + " index, and checks each requested wheel against its source distribution.",
    exitCodeList = "0:`--new-token` printed a token (the server itself runs until you stop it)",
    footer = {
      "asaman serve -r requirements.txt",
      "pip install -i http://127.0.0.1:8080/simple/ -r requirements.txt"
    })
public final class ServeCommand extends AbstractCliCommand {

  @Option(
      names = {"-r", "--requirement"},
      paramLabel = "FILE",
      description = "Verify the packages in this lock or requirements file at startup.")
  List<Path> requirementsFiles = List.of();

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description =
          "Listen on this address (default: ${DEFAULT-VALUE}). Use 0.0.0.0 to allow other"
              + " machines to connect.")
  String host = "127.0.0.1";

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Listen on this port (default: ${DEFAULT-VALUE}).")
  int port = 8080;

  @Option(
      names = "--policy",
      paramLabel = "POLICY",
      description =
          "How to treat a wheel that is not verified. warn: serve it, and flag it on the"
              + " web pages. block: refuse it if it differs from its source. avoid: also let"
              + " installers use it only if pinned with ==. strict: refuse it (default:"
              + " ${DEFAULT-VALUE}).")
  UnverifiedWheelServingPolicy policy = UnverifiedWheelServingPolicy.BLOCK;

  @Option(
      names = "--repository",
      description = "Also require each release to match its Git repository.")
  boolean requireRepositoryMatch;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "The directory for results, signatures and the signing key (default:"
              + " $XDG_DATA_HOME/asaman or ~/.local/share/asaman).")
  Optional<Path> dataDirectory = Optional.empty();

  @Option(
      names = "--database",
      paramLabel = "URL",
      description =
          "Keep the results in a PostgreSQL database, which several servers can share:"
              + " jdbc:postgresql://HOST/NAME?user=USER.")
  Optional<String> databaseUrl = Optional.empty();

  @Option(
      names = "--sign",
      paramLabel = "KEY",
      description =
          "Sign the results with this private key file (default: a key generated for this"
              + " server).")
  Optional<Path> signingKeyFile = Optional.empty();

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "Serve HTTPS with this certificate (PEM).")
  Optional<Path> tlsCertificateFile = Optional.empty();

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "The private key of the certificate, if it is in another file (PEM).")
  Optional<Path> tlsKeyFile = Optional.empty();

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description =
          "Log each request and result to this file as a line of JSON (- for standard output).")
  Optional<String> logDestination = Optional.empty();

  @Option(
      names = "--new-token",
      description =
          "Print a new API token for changing the verification queue, and exit. Revokes"
              + " earlier tokens.")
  boolean generateToken;

  @Mixin VerifyMachineCodeOption machineCodeOption = new VerifyMachineCodeOption();
  @Mixin AllGroupsAndExtrasOptions selectAllOptions = new AllGroupsAndExtrasOptions();

  @Mixin RemoteExecutionOptions remoteOptions = new RemoteExecutionOptions();

  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();

  @Override
  protected void adaptSharedOptions() {
    adaptOptionsForPublishedWheels();
  }

  @Override
  List<OptionSetting> readSettings() {
    return readSettingsFor(projectFile());
  }

  /// Returns the first `-r` file, or `pyproject.toml` by default. The server uses the settings of
  /// the project that contains this file.
  Path projectFile() {
    return requirementsFiles.isEmpty() ? Path.of("pyproject.toml") : requirementsFiles.getFirst();
  }

  @Override
  public Integer call() throws InterruptedException {
    requirementsFiles = PipedInputBuffer.captureAll(requirementsFiles, System.in);
    throwUsageIf(port < 0 || port > 65_535, "`--port` must be between 0 and 65535, but is " + port);
    throwUsageIf(
        tlsKeyFile.isPresent() && tlsCertificateFile.isEmpty(),
        "`--tls-key` requires `--tls-cert`");
    throwUsageIf(
        databaseUrl.filter(url -> !url.startsWith("jdbc:postgresql:")).isPresent(),
        "`--database` is not a PostgreSQL JDBC URL",
        Hint.of("use the form jdbc:postgresql://HOST/NAME?user=USER"));
    Path directory = createDataDirectory();
    String databaseLocation =
        databaseUrl.orElseGet(() -> directory.resolve("asaman.db").toString());
    if (generateToken) {
      byte[] secret = new byte[32];
      new SecureRandom().nextBytes(secret);
      String token = HexFormat.of().formatHex(secret);
      try (WheelVerificationDatabase database =
          WheelVerificationDatabase.open(databaseLocation, /* checksMachineCode= */ false)) {
        database.setTokenHash(Digest.ofUtf8(token).hash());
      }
      console.printLine(token);
      return ExitCode.OK;
    }
    SigningKey key = readOrCreateSigningKey(directory.resolve("key.pem"));
    return runWithBuildService(
        commonOptions,
        (service, progress) -> {
          try (WheelVerificationDatabase database =
              WheelVerificationDatabase.open(databaseLocation, machineCodeOption.enabled)) {
            new PackageIndexServerRunner(
                    this, database, directory.resolve("evidence"), key, service, progress)
                .serve();
            return ExitCode.OK;
          }
        });
  }

  private Path createDataDirectory() {
    Path directory =
        dataDirectory.orElseGet(
            () -> CommonCommandOptions.defaultDataDirectory(console.environment()));
    createDirectory(directory, Hint.of("pass a writable directory with `--data`"));
    UnixFileOwnership.requireTrusted(directory, directory.resolveSibling(""));
    return directory;
  }

  private SigningKey readOrCreateSigningKey(Path defaultKeyFile) {
    Path file = signingKeyFile.orElse(defaultKeyFile);
    if (signingKeyFile.isEmpty() && Files.notExists(defaultKeyFile)) {
      KeyCommand.writePrivateKey(defaultKeyFile, SigningKey.generate(), new char[0]);
    }
    return SigningKey.read(file, () -> KeyCommand.readPassphrase(console, file));
  }

  boolean logsToStdout() {
    return logDestination.equals(Optional.of("-"));
  }

  /// Opens the `--log` file for appending. If the option names no file, the lines are discarded.
  PrintWriter openLogFile() {
    if (logDestination.isEmpty() || logsToStdout()) {
      return new PrintWriter(Writer.nullWriter());
    }
    Path file = Path.of(logDestination.get());
    try {
      return new PrintWriter(
          Files.newBufferedWriter(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND),
          /* autoFlush= */ true);
    } catch (IOException e) {
      throw AsamanException.badFile(
          file, "failed to write the file", e, Hint.of("pass a writable file with `--log`"));
    }
  }
}
