package org.asaman.formats.config;

import static org.asaman.formats.config.BooleanVerificationSetting.ALL_EXTRAS;
import static org.asaman.formats.config.BooleanVerificationSetting.ALL_GROUPS;
import static org.asaman.formats.config.BooleanVerificationSetting.REPOSITORY;
import static org.asaman.formats.config.BooleanVerificationSetting.STRICT;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.build.execution.action.BuildTimeouts;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.cli.commands.BuildCommand;
import org.asaman.cli.commands.SyncCommand;
import org.asaman.formats.config.TrustedBuildersConfig.TrustedBuilder;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.toml.TomlValueFormatter;
import org.asaman.host.packagemanager.ProjectCooldown;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.platform.LinuxTargetPlatform;
import picocli.CommandLine.Model.CommandSpec;

/// Describes each setting for the tables of `docs/reference/configuration.md`, which
/// [SettingsPageTest] writes. The descriptions are Markdown.
///
/// Do not type a default that the code has as a value. Read it from the option, from the setting's
/// declaration, or from settings that omit the key.
final class SettingsTables {
  static final String TOP = "[tool.asaman]\n";
  static final String SYNC = "[tool.asaman.sync.'uv.lock']\n";
  static final String PACKAGE = "[tool.asaman.packages.demo]\n";
  static final String VERIFY = "[tool.asaman.verify]\n";
  static final String TRUST = "[tool.asaman.trust]\n";
  static final String BUILDER = "[[tool.asaman.trust.builder]]\n";
  static final String REMOTE = "[tool.asaman.remote]\n";

  private static final String REQUIRED_BUILDER_KEYS =
      """
      name = "ci"
      key = "MCowBQYDK2VwAyEA7WXqe5BaBO/HSEFAVyAiQQaPMF0v7iRJzIegPFT6xWU="
      evidence = "evidence"
      """;
  private static final CommandSpec BUILD_COMMAND =
      CommandSpec.forAnnotatedObject(new BuildCommand());
  private static final CommandSpec SYNC_COMMAND = CommandSpec.forAnnotatedObject(new SyncCommand());

  /// The keys of `[tool.asaman]` that stand for a command-line option.
  static final Table OPTIONS = options();

  static final List<Table> ALL =
      List.of(OPTIONS, otherKeys(), sync(), packages(), verify(), trust(), builder(), remote());

  /// A table of the page.
  ///
  /// @param name the name in the comment that marks the table's place on the page
  /// @param header the line that starts the TOML table with these keys
  record Table(String name, String header, List<Row> rows) {
    List<String> keys() {
      return rows.stream().map(Row::key).toList();
    }

    String toMarkdown() {
      return "| Key | What it does | Type | Default |\n| --- | --- | --- | --- |\n"
          + rows.stream().map(Row::toMarkdown).collect(Collectors.joining("\n"));
    }
  }

  record Row(String key, String description, String type, String defaultText) {
    static Row of(PackageSettingDefinition<?> setting, String description, String type) {
      return new Row(setting.key(), description, type, format(setting.defaultValue()));
    }

    static Row of(
        PackageSettingDefinition<?> setting, String description, String type, String ifEmpty) {
      return new Row(setting.key(), description, type, format(setting.defaultValue(), ifEmpty));
    }

    static Row ofOption(String key, String description, String type) {
      return new Row(key, description, type, format(optionDefault(key)));
    }

    static Row ofOption(String key, String description, String type, String ifEmpty) {
      return new Row(key, description, type, format(optionDefault(key), ifEmpty));
    }

    String toMarkdown() {
      return "| `%s` | %s | %s | %s |".formatted(key, description, type, defaultText);
    }
  }

  private SettingsTables() {}

  private static Table options() {
    ProjectConfig config = parse(TOP);
    return new Table(
        "options",
        TOP,
        List.of(
            Row.ofOption(
                "python",
                "Chooses the Python by the name of its program, such as `\"python3.15\"`. A path is not allowed.",
                "string",
                "[your project's Python](input-files.md#which-python)"),
            new Row(
                "output",
                "Names the directory for the wheels that you build. It does not change where `asaman build --release`, `sbom`, `evidence` or `bundle` write.",
                "path",
                format(config.output().normalize())),
            Row.ofOption(
                "wheels-from",
                "Names the directories or servers from which `asaman sync` downloads [your team's built wheels](../concepts/sharing.md#share-the-wheels).",
                "path or URL, or a list"),
            Row.ofOption(
                "index-url",
                "Names the package index.",
                "string",
                "[your installer's indexes](#indexes)"),
            Row.ofOption(
                "find-links",
                "Names directories or HTML pages in which asaman looks for packages first.",
                "path or URL, or a list"),
            Row.ofOption("no-index", "Ignores all indexes, and uses only `find-links`.", "boolean"),
            Row.ofOption(
                "no-hash",
                "Allows requirements without a hash or an exact version. You then trust whatever the index serves.",
                "boolean"),
            Row.ofOption(
                "locked",
                "Fails if the [build lock](formats.md#lock-file) is missing or out of date. `asaman sync` ignores this key.",
                "boolean"),
            Row.ofOption(
                "exclude-newer",
                "Uses only build dependencies that were released before this date. `asaman verify` uses the date only to [check that your build lock pins nothing newer](../concepts/how-builds-work.md#the-check-of-pins).",
                "string",
                "the upload date of the package being built"),
            Row.ofOption(
                "build-deps",
                "Chooses whether build dependencies come from published wheels, or are [built from source](../guides/offline.md) too.",
                choices(List.of(BuildDepsInstallMode.values()))),
            new Row(
                "hermetic",
                "Builds with [Python, compilers and libraries from conda-forge](../concepts/hermetic.md) instead of your machine's. For `asaman sync`, set `hermetic` in [that command's table](#toolasamansyncfile). `false` has the effect of `--no-hermetic`.",
                "boolean",
                "`true` only for a release with machine code"),
            Row.ofOption(
                "toolchain",
                "Uses [compilers from conda-forge](../concepts/compilers.md), such as `\"gcc=14.2,rust=1.89\"`.",
                "string"),
            Row.ofOption(
                "toolchain-mirror",
                "Names a mirror of conda-forge. For `asaman verify`, pass `--toolchain-mirror` instead.",
                "path or URL"),
            Row.ofOption(
                "root",
                "Builds inside a container image or a root file system.",
                "path or `oci://` URL"),
            Row.ofOption(
                "repair",
                "Bundles shared libraries into each wheel, and sets its manylinux or musllinux tag.",
                "boolean"),
            Row.ofOption(
                "plat",
                "Names the platform tag that wheels must fit, such as `\"manylinux_2_28\"`. Set `repair` or `hermetic` with it.",
                "string",
                "the most compatible tag"),
            Row.ofOption("strip", "Strips debug information from compiled code.", "boolean"),
            new Row(
                "source-date-epoch",
                "Sets `SOURCE_DATE_EPOCH` for builds, as Unix seconds or an ISO date.",
                "string",
                format(optionDefault("source-date-epoch").toString())),
            Row.ofOption(
                "raw",
                "Keeps each wheel exactly as the build backend wrote it, instead of rewriting the archive in a reproducible form.",
                "boolean"),
            Row.ofOption(
                "keep-sources",
                "Copies the source distributions (sdists) next to the wheels.",
                "boolean"),
            new Row(
                "timeout",
                "Limits the time of each build, in seconds.",
                "integer",
                format(
                    optionDefault("timeout"),
                    hours(BuildTimeouts.DEFAULT.total())
                        + ", or "
                        + hours(BuildTimeouts.DEFAULT.idle())
                        + " without output"))));
  }

  private static Table otherKeys() {
    ProjectConfig config = parse(TOP);
    return new Table(
        "other-keys",
        TOP,
        List.of(
            new Row(
                "only-binary",
                "Takes the [published wheels](../concepts/sync.md#choose-the-packages) of these packages instead of building them. `--only-binary` adds to the list, and `asaman sync --no-binary` removes from it.",
                "list of names",
                format(config.onlyBinary())),
            new Row(
                "seed",
                "With `build-deps = \"source\"`, starts from the published wheels of these packages to [break a cycle](../guides/offline.md#lock) of build dependencies.",
                "list of names",
                format(config.seeds())),
            new Row(
                "allow-binary",
                "With `build-deps = \"source\"`, [always uses the published wheels](../guides/offline.md#tools-that-you-cannot-build) of these build dependencies.",
                "list of names",
                format(config.allowBinary())),
            new Row(
                "build-tag",
                "Adds a build tag to each wheel's file name, so that one index or directory can hold different builds of the same version.",
                "only `\"auto\"`",
                format(config.option(SettingKey.BUILD_TAG))
                    + "; a first sync with `wheels-from` writes `\"auto\"`"),
            new Row(
                "guard",
                "Makes a synced environment [refuse the wheels of other installers](../concepts/running.md#keep-published-wheels-out).",
                "boolean",
                format(config.usesGuard())),
            new Row(
                "allow-in-archives",
                "Lets your own sdist and wheel contain these files, [which asaman would refuse](../concepts/reproducible.md#what-an-archive-may-contain). Paths are relative to the project. `*` matches within a name, and `**` across directories.",
                "list of patterns",
                format(config.allowInArchives())),
            new Row(
                "backend",
                "Names your real build backend, such as `\"hatchling.build\"`, if you wrap it in [`asaman.backend`](../concepts/reproducible.md#release-with-other-tools). This key works only in `pyproject.toml`.",
                "string",
                "none"),
            new Row(
                "backend-path",
                "Names the directories from which `backend` is imported. This key works only in `pyproject.toml`.",
                "list of paths",
                "`[]`")));
  }

  private static Table sync() {
    ProjectConfig config = parse(SYNC);
    SyncCommandConfig sync = config.syncConfigs().getFirst();
    return new Table(
        "sync",
        SYNC,
        List.of(
            new Row(
                "python",
                "Lists the [Python versions](../concepts/sync.md#several-pythons) to build for, such as `[\"3.15\", \"3.15t\"]`. asaman evaluates environment markers for the newest patch release, unless you name one, as in `\"3.15.1\"`.",
                "string or list",
                format(sync.pythons(), "your project's Python")),
            new Row(
                "platform",
                "Lists the [platforms](../concepts/hermetic.md#arm-linux) to build for. Each is "
                    + choices(List.of(LinuxTargetPlatform.values()))
                    + ". This key needs a hermetic build.",
                "string or list",
                format(BuildLockOptions.of(sync, config).platforms())),
            new Row(
                "default-groups",
                "Adds the groups that uv, Poetry or PDM [installs by default](input-files.md#lock-files), including those that you add later.",
                "boolean",
                format(sync.defaultGroups())
                    + "; a first sync writes `true`, unless the table has `groups` or `all-groups`"),
            new Row(
                "groups",
                "Adds these dependency groups.",
                "list of names",
                format(sync.selection().groups())),
            new Row(
                "extras", "Adds these extras.", "list of names", format(sync.selection().extras())),
            new Row(
                "all-groups",
                "Adds all dependency groups.",
                "boolean",
                format(sync.selection().allGroups())),
            new Row(
                "all-extras", "Adds all extras.", "boolean", format(sync.selection().allExtras())),
            new Row(
                "only-binary",
                "Adds to [`only-binary`](#other-keys-in-toolasaman) in `[tool.asaman]`. An entry such as `\"numpy:linux-aarch64\"` or `\"numpy:3.15\"` applies to one platform or Python.",
                "list of strings",
                format(sync.onlyBinary())),
            new Row(
                "hermetic",
                "Builds with Python, compilers and libraries from conda-forge. With `false`, asaman uses those of your machine.",
                "boolean",
                format(sync.hermetic())),
            new Row(
                "guard",
                "Overrides `guard` in `[tool.asaman]`.",
                "boolean",
                format(sync.usesGuard(), "`guard` in `[tool.asaman]`")),
            new Row(
                "check-updates",
                "Applies to the whole project, like the same key of `[tool.asaman.verify]`.",
                "boolean",
                "none; a first sync writes `true`"),
            new Row(
                "build-rules",
                "Pins the [revision of asaman's own build choices](../concepts/hermetic.md#build-rules), such as compiler flags, so that upgrading asaman does not change your hermetic wheels.",
                "integer",
                format(sync.buildRulesRevision())
                    + "; a first sync writes the latest, `"
                    + HermeticBuildRules.NEWEST
                    + "`")));
  }

  private static Table packages() {

    return new Table(
        "packages",
        PACKAGE,
        List.of(
            Row.of(
                PackageSettings.EXTRA_BUILD_REQUIRES,
                "Adds build dependencies to those that the source declares. The entry `{ requirement = \"numpy\", match-runtime = true }` [builds with your locked version](../concepts/sync.md#build-with-the-locked-version).",
                "list of requirements or tables"),
            Row.of(
                PackageSettings.BUILD_REQUIRES,
                "Replaces the build dependencies that the source and its build backend ask for.",
                "list of requirements",
                "those of the source"),
            Row.of(
                PackageSettings.ENVIRONMENT,
                "Sets environment variables for the build.",
                "table of strings"),
            Row.of(
                PackageSettings.CONFIG_SETTINGS,
                "Passes settings to the build backend, such as `{ \"--build-option\" = \"--plain\" }`.",
                "table of strings or lists"),
            Row.of(
                PackageSettings.BUILD_PYTHON,
                "[Builds a pure Python package with an older Python](../concepts/sync.md#old-packages-on-a-new-python), such as `\"3.11\"`, and uses that wheel for all your Pythons. The oldest choice is `\"3.10\"`.",
                "string"),
            Row.of(
                PackageSettings.PATCHES,
                "Applies [upstream commits or other unified diffs](../guides/patch.md#fix-python-code) to the source. An entry is a path, or a table such as `{ path = \"a.patch\", fixes = [\"CVE-2025-27516\"] }`. `fixes` names the security advisories that the patch resolves. `allow-unused` lists files or directories whose changes [need not reach the wheel](../guides/patch.md#how-asaman-checks-a-patch).",
                "list of paths or tables"),
            Row.of(
                PackageSettings.SOURCES,
                "Adds [files that the sdist lacks](../concepts/compilers.md#builds-that-download-files). Each entry has three keys: `url` or `path` for the file, `hashes` with its `sha256`, and `to` for its destination in the source. With `unpack = true`, asaman extracts the archive at that destination.",
                "list of tables"),
            Row.of(
                PackageSettings.DIRECTORY,
                "Builds the project in this subdirectory of the source.",
                "string",
                "the top directory"),
            Row.of(
                PackageSettings.TIMEOUT,
                "Limits the time of the build, in seconds.",
                "integer",
                "`timeout` in `[tool.asaman]`"),
            Row.of(
                PackageSettings.ALLOW_NETWORK,
                "Gives the build access to the network. Nothing then proves what the build downloaded.",
                "boolean"),
            Row.of(
                PackageSettings.LIBRARIES,
                "Adds conda-forge packages, such as `\"libpq=17\"`, to [those that asaman detects](../concepts/hermetic.md#what-each-package-gets). `\"!NAME\"` leaves out one detected package, and `[]` leaves out all.",
                "list of strings",
                "the detected packages"),
            Row.of(
                PackageSettings.INCLUDE,
                "Copies files from conda-forge packages into the wheel, as in `{ \"share/proj\" = \"foo/data\" }`. The value is the path in the wheel.",
                "table of paths"),
            Row.of(
                PackageSettings.SYSTEM_LIBRARIES,
                "Names libraries that the wheel [takes from the system](../guides/production.md#use-your-systems-libraries) instead of bundling them.",
                "list of names"),
            Row.of(
                PackageSettings.IMPORTS,
                "Names the modules that asaman imports after the build, to [test that the wheel loads](../concepts/hermetic.md#the-load-test).",
                "list of names",
                "the top-level packages and all extension modules"),
            Row.of(
                PackageSettings.BUILD_TAG,
                "Sets the build tag in the wheel's file name, such as `\"1\"`.",
                "string")));
  }

  private static Table verify() {
    VerificationConfig verify = parse(VERIFY).verify();
    return new Table(
        "verify",
        VERIFY,
        List.of(
            new Row(
                "require",
                "Names the weakest [result](../guides/check-published-wheels.md#the-results) that passes. With any value but the default, [minor findings](../concepts/verify.md#minor-findings) such as an added C header fail too. `\"equivalent\"` needs `--machine-code`.",
                "from strongest to weakest: " + choices(VerificationResultLabel.validForRequire()),
                format(VerificationPolicy.of(Optional.empty(), verify).requiredLevel())),
            new Row(
                "strict",
                "Turns on [`--strict`](commands.md#asaman-verify), which also fails on minor findings, and on an update's generated files.",
                "boolean",
                format(verify.isEnabled(STRICT))),
            new Row(
                "all-groups",
                "Verifies the packages of all dependency groups.",
                "boolean",
                format(verify.isEnabled(ALL_GROUPS))),
            new Row(
                "all-extras",
                "Verifies the packages of all extras.",
                "boolean",
                format(verify.isEnabled(ALL_EXTRAS))),
            new Row(
                "check-updates",
                "`false` turns [the check of updates](../concepts/updates.md) off in `asaman sync` and `asaman verify wheels`. `true` also turns it on in `asaman verify --since`.",
                "boolean",
                format(verify.checksUpdates()) + ", but not in `asaman verify --since`"),
            new Row(
                "cooldown",
                "Sets how long [a young release waits](../concepts/updates.md#a-young-release-waits), such as `\"7 days\"`. `false` turns the wait off.",
                "duration or `false`",
                "your package manager's cooldown, or else "
                    + ProblemFormatter.formatPeriod(ProjectCooldown.DEFAULT.period())),
            new Row(
                "repository",
                "Also compares each release with a commit in its source repository.",
                "boolean",
                format(verify.isEnabled(REPOSITORY))),
            new Row(
                "repositories",
                "[Names the repository](../concepts/repository.md#name-a-repository) of a package, as in `{ six = \"../six\" }`.",
                "table of URLs or paths",
                format(verify.repository().repositories())),
            new Row(
                "repository-hosts",
                "Lets asaman fetch repositories from these hosts, in addition to well-known ones such as GitHub.",
                "list of host names",
                format(verify.repository().hosts())),
            new Row(
                "allow",
                "[Lets the wheels of a package pass](../concepts/decisions.md#exceptions-for-a-wheel) although their result would fail. Each entry names the `package`, the `result` that you tolerate, and your `reason`. An entry can also have `sha256` or `paths`.",
                "list of tables",
                format(verify.allow()))));
  }

  private static Table trust() {
    TrustedBuildersConfig trust = parse(TRUST + "quorum = 1").trust().orElseThrow();
    return new Table(
        "trust",
        TRUST,
        List.of(
            new Row(
                "quorum",
                "Sets how many builders must confirm a wheel. Your own rebuild counts as one builder.",
                "integer",
                "required"),
            new Row(
                "builder",
                "Lists the builders that you trust.",
                "list of tables",
                format(trust.builders()))));
  }

  private static Table builder() {
    // The reader leaves out a revoked builder.
    List<TrustedBuilder> builders =
        parse(TRUST + "quorum = 1\n" + BUILDER + REQUIRED_BUILDER_KEYS)
            .trust()
            .orElseThrow()
            .builders();
    TrustedBuilder builder = builders.getFirst();
    return new Table(
        "builder",
        BUILDER,
        List.of(
            new Row("name", "Gives the builder a name of your choice.", "string", "required"),
            new Row(
                "key",
                "Holds the builder's public key, as `asaman key show` prints it. A builder with several keys counts only once.",
                "string or list",
                "required"),
            new Row(
                "evidence",
                "Says where the builder publishes its signed results.",
                "URL or path",
                "required, unless `revoked` is set"),
            new Row(
                "format",
                "Names the format of these results. Use `\"oss-rebuild\"` for [OSS Rebuild](../guides/evidence.md#oss-rebuild).",
                "`\"asaman\"` or `\"oss-rebuild\"`",
                format(builder.ossRebuild() ? "oss-rebuild" : "asaman")),
            new Row(
                "from",
                "Counts only signatures that were made on or after this date.",
                "date, or date and time",
                format(builder.validFrom(), "no limit")),
            new Row(
                "until",
                "Counts only signatures that were made before this date.",
                "date, or date and time",
                format(builder.validUntil(), "no limit")),
            new Row(
                "projects",
                "Trusts the builder only for these packages.",
                "list of names",
                format(builder.projects(), "all packages")),
            new Row(
                "revoked",
                "Rejects everything that the key signed, whatever its date.",
                "boolean",
                format(builders.isEmpty()))));
  }

  private static Table remote() {
    RemoteExecutionConfig remote =
        parse(REMOTE + "address = 'grpc://localhost'").remote().orElseThrow();
    return new Table(
        "remote",
        REMOTE,
        List.of(
            new Row(
                "address",
                "Builds on this Remote Execution API server, as `--remote` does.",
                "URL",
                format(RemoteExecutionConfig.NONE.executorUrl())),
            new Row(
                "cache",
                "Builds on your machine, and shares the results through this server. Set it instead of `address`.",
                "URL",
                format(remote.cacheUrl())),
            new Row(
                "headers",
                "Sends these headers with every request.",
                "table of strings",
                format(remote.headers())),
            new Row(
                "properties",
                "Chooses workers by their platform properties.",
                "table of strings",
                format(remote.properties())),
            new Row(
                "ca",
                "Verifies the server with these CA certificates (PEM).",
                "path",
                format(remote.caCertificates())),
            new Row(
                "cert",
                "Names your TLS client certificate (PEM).",
                "path",
                format(remote.clientCertificate())),
            new Row(
                "key",
                "Names the private key of that certificate (PEM).",
                "path",
                format(remote.clientKey())),
            new Row(
                "jobs",
                "Limits how many builds asaman sends to the server at once.",
                "integer",
                format(remote.jobs().orElse(RemoteServerOptions.DEFAULT_JOBS)))));
  }

  static ProjectConfig parse(String pyprojectText) {
    return ConfigReader.parse(Path.of(ConfigReader.PYPROJECT_TOML), pyprojectText);
  }

  /// Returns the default of the option that has the name of `key`.
  private static Object optionDefault(String key) {
    String name = "--" + key;
    CommandSpec command = BUILD_COMMAND.findOption(name) == null ? SYNC_COMMAND : BUILD_COMMAND;
    return Objects.requireNonNull(command.findOption(name), name).initialValue();
  }

  /// Formats a value as TOML in a code span.
  private static String format(Object value) {
    return switch (value) {
      case Optional<?> optional -> optional.map(SettingsTables::format).orElse("none");
      case Map<?, ?> table when table.isEmpty() -> "`{}`";
      default -> "`" + TomlValueFormatter.value(value) + "`";
    };
  }

  /// Like [#format(Object)], but returns `ifEmpty` for an empty value, with which asaman makes the
  /// choice at run time.
  private static String format(Object value, String ifEmpty) {
    boolean isEmpty =
        value.equals(Optional.empty())
            || value.equals("")
            || (value instanceof Collection<?> elements && elements.isEmpty());
    return isEmpty ? ifEmpty : format(value);
  }

  private static String choices(List<?> values) {
    return join(values.stream().map(SettingsTables::format).toList(), "or");
  }

  /// Joins two or more items, as in "a, b and c".
  static String join(List<String> items, String conjunction) {
    return String.join(", ", items.subList(0, items.size() - 1))
        + " "
        + conjunction
        + " "
        + items.getLast();
  }

  private static String hours(Duration duration) {
    return duration.toHours() + (duration.toHours() == 1 ? " hour" : " hours");
  }
}
