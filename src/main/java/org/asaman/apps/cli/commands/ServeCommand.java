package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.serve.UnverifiedWheelServingPolicy;
import org.asaman.apps.serve.WheelVerificationDatabase;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.PipedInputBuffer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `asaman serve`: an index that says of each wheel whether it matches its source.
@Command(
    name = "serve",
    customSynopsis = "asaman serve [-r FILE] [OPTIONS]",
    header = "Run a package index that knows which wheels match their source.",
    description =
        "pip, uv and poetry use it like any other index. It passes on the files of your own index,"
            + " and verifies each wheel that somebody asks for.",
    exitCodeList = "0:a token was made; a server runs until you stop it",
    footer = {
      "asaman serve -r requirements.txt",
      "pip install -i http://127.0.0.1:8080/simple/ -r requirements.txt"
    })
public final class ServeCommand extends ProgramCommand {

  @Option(
      names = {"-r", "--requirement"},
      paramLabel = "FILE",
      description = "Verify what this requirements or lock file lists first.")
  List<Path> requirements = List.of();

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description =
          "Listen on this address; 0.0.0.0 lets other machines in (default: ${DEFAULT-VALUE}).")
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
          "What to do with a wheel that is not proven to match its source. warn: serve it, and flag"
              + " it on the pages. avoid: have installers take it only if it is pinned. strict:"
              + " refuse it (default: ${DEFAULT-VALUE}).")
  UnverifiedWheelServingPolicy policy = UnverifiedWheelServingPolicy.WARN;

  @Option(
      names = "--repository",
      description = "Count a wheel as proven only if its release also agrees with its repository.")
  boolean repository;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Keep the results, the key and the signed results here (default: $XDG_DATA_HOME/asaman or"
              + " ~/.local/share/asaman).")
  Optional<Path> data = Optional.empty();

  @Option(
      names = "--database",
      paramLabel = "URL",
      description =
          "Keep the results in a PostgreSQL database, which several servers can share:"
              + " jdbc:postgresql://HOST/NAME?user=USER.")
  Optional<String> database = Optional.empty();

  @Option(
      names = "--sign",
      paramLabel = "KEY",
      description = "Sign the results with this key (default: one that is made for this server).")
  Optional<Path> sign = Optional.empty();

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "Answer over https with this certificate (PEM).")
  Optional<Path> certificate = Optional.empty();

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "The private key of the certificate, if it is in another file (PEM).")
  Optional<Path> certificateKey = Optional.empty();

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description =
          "Add a line of JSON to this file for each request and result; - is standard output.")
  Optional<String> log = Optional.empty();

  @Option(
      names = "--new-token",
      description =
          "Print a token that lets programs change the queue, and end. Tokens from before become"
              + " invalid.")
  boolean newToken;

  @Mixin VerifyMachineCodeOption machineCode = new VerifyMachineCodeOption();
  @Mixin AllGroupsAndExtrasOptions scope = new AllGroupsAndExtrasOptions();

  @Mixin RemoteExecutionOptions remote = new RemoteExecutionOptions();

  @Mixin CommonCommandOptions common = new CommonCommandOptions();

  @Override
  public CommandLine in(Console caller) {
    return VerifyCommand.forHostedWheels(super.in(caller));
  }

  @Override
  public Optional<Path> project() {
    return Optional.of(settings());
  }

  /// The file beside which the settings are.
  Path settings() {
    return requirements.isEmpty() ? Path.of("pyproject.toml") : requirements.getFirst();
  }

  @Override
  public Integer call() throws InterruptedException {
    requirements = PipedInputBuffer.captureAll(requirements, System.in);
    throwUsageIf(
        port < 0 || port > 65_535,
        "--port " + port + " is no port",
        Hint.of("use one up to 65535"));
    throwUsageIf(
        certificateKey.isPresent() && certificate.isEmpty(),
        "--tls-key is without --tls-cert",
        Hint.of("name both"));
    throwUsageIf(
        database.filter(url -> !url.startsWith("jdbc:postgresql:")).isPresent(),
        "--database is no address of a PostgreSQL database",
        Hint.of("write jdbc:postgresql://HOST/NAME?user=USER"));
    Path folder = folder();
    String place = database.orElseGet(() -> folder.resolve("asaman.db").toString());
    if (newToken) {
      byte[] secret = new byte[32];
      new SecureRandom().nextBytes(secret);
      String token = HexFormat.of().formatHex(secret);
      try (WheelVerificationDatabase wheels = WheelVerificationDatabase.open(place)) {
        wheels.setToken(Digest.ofUtf8(token).hash());
      }
      console.line(token);
      return ExitCode.OK;
    }
    SigningKey key = key(folder.resolve("key.pem"));
    return engine(
        common,
        (service, progress) -> {
          try (WheelVerificationDatabase wheels =
              WheelVerificationDatabase.open(place, machineCode.enabled)) {
            new PackageIndexServerRunner(
                    this, wheels, folder.resolve("evidence"), key, service, progress)
                .serve();
            return ExitCode.OK;
          }
        });
  }

  private Path folder() {
    Path folder = data.orElseGet(() -> CommonCommandOptions.usualData(console.environment()));
    try {
      Path made = Files.createDirectories(folder);
      UnixFileOwnership.requireTrusted(made, made.resolveSibling(""));
      return made;
    } catch (IOException e) {
      throw AsamanException.badFile(
          folder, "cannot be made", e, Hint.of("name another folder with --data"));
    }
  }

  private SigningKey key(Path usual) {
    Path file = sign.orElse(usual);
    if (sign.isEmpty() && Files.notExists(usual)) {
      KeyCommand.write(usual, SigningKey.generate(), new char[0]);
    }
    return SigningKey.read(file, () -> KeyCommand.passphrase(console, file));
  }

  /// Where the lines of `--log` go.
  final class Log implements Consumer<String>, AutoCloseable {
    private final Optional<PrintWriter> file =
        log.filter(name -> !name.equals("-")).map(name -> open(Path.of(name)));

    private static PrintWriter open(Path name) {
      try {
        return new PrintWriter(
            Files.newBufferedWriter(
                name, StandardCharsets.UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND),
            true);
      } catch (IOException e) {
        throw AsamanException.badFile(name, "cannot be written", e, Hint.of("name another --log"));
      }
    }

    @Override
    public void accept(String line) {
      if (file.isPresent()) {
        file.get().println(line);
      } else if (log.isPresent()) {
        console.line(line);
      }
    }

    @Override
    public void close() {
      file.ifPresent(PrintWriter::close);
    }
  }
}
