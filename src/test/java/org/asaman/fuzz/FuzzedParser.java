package org.asaman.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import org.asaman.build.lock.file.BuildLockReader;
import org.asaman.check.buildsystem.ProjectBuildSettingsFuzzTarget;
import org.asaman.check.compare.diff.ElfSectionReaderFuzzTarget;
import org.asaman.cluster.ActionResultFuzzTarget;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.archive.ArchiveFuzzTarget;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.ConfigReader;
import org.asaman.formats.evidence.AttestationRejectedException;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.RequirementsParserFuzzTarget;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelRecordFuzzTarget;
import org.asaman.host.index.IndexPageFuzzTarget;
import org.asaman.machinecode.ElfEquivalenceFuzzTarget;

/// The parsers of untrusted input that the fuzzer tests. Each parser must either parse an input
/// correctly or reject it with an expected exception.
enum FuzzedParser {
  VERSION(data -> RequirementsParserFuzzTarget.compareWithPackaging("version", "v", data)),
  SPECIFIER(data -> RequirementsParserFuzzTarget.compareWithPackaging("spec", "s", data)),
  MARKER(data -> RequirementsParserFuzzTarget.compareWithPackaging("marker", "m", data)),
  REQUIREMENT(data -> RequirementsParserFuzzTarget.compareWithPackaging("requirement", "r", data)),
  WHEEL_NAME(data -> RequirementsParserFuzzTarget.compareWithPackaging("wheel", "f", data)),
  REQUIREMENTS(data -> RequirementsParserFuzzTarget.compareWithPip(data, TempDirectoryHolder.PATH)),
  TOML(data -> {
    String text = new String(data, UTF_8);
    var _ = TomlTableReader.parse("file", text);
    if (!PythonReferenceParserClient.parse("toml", text).asBoolean()) {
      throw new AssertionError("Python refuses it");
    }
  }),
  UV_LOCK(data -> parseDependencyFile("uv.lock", data)),
  POETRY_LOCK(data -> parseDependencyFile("poetry.lock", data)),
  PDM_LOCK(data -> parseDependencyFile("pdm.lock", data)),
  PIPFILE_LOCK(data -> parseDependencyFile("Pipfile.lock", data)),
  PYLOCK(data -> parseDependencyFile("pylock.toml", data)),
  PYPROJECT(data -> {
    Path file = writeTempFile("pyproject.toml", data);
    var _ = ConfigReader.readForInput(file.resolveSibling("requirements.txt"), _ -> {});
  }),
  BUILD_LOCK(data -> {
    var _ = BuildLockReader.read("lock", new String(data, UTF_8), TempDirectoryHolder.PATH);
  }),
  BUILD_RECORD(data -> {
    var _ = BuildRecord.read(writeTempFile("wheel.build.json", data));
  }),
  METADATA(data -> {
    var _ = PackageMetadataHeaders.parse(data);
  }),
  RECORD(WheelRecordFuzzTarget::read),
  SETUP_PY(data -> ProjectBuildSettingsFuzzTarget.read("setup.py", data)),
  SETUP_CFG(data -> ProjectBuildSettingsFuzzTarget.read("setup.cfg", data)),
  MANIFEST(data -> ProjectBuildSettingsFuzzTarget.read("MANIFEST.in", data)),
  BUILD_SETTINGS(data -> ProjectBuildSettingsFuzzTarget.read("pyproject.toml", data)),
  BUNDLE(data -> {
    var _ = InTotoStatement.readUnverified(data);
  }),
  ELF(ElfSectionReaderFuzzTarget::read),
  MACHINE_CODE(ElfEquivalenceFuzzTarget::read),
  INDEX_JSON(data -> IndexPageFuzzTarget.parse("application/vnd.pypi.simple.v1+json", data)),
  INDEX_HTML(data -> IndexPageFuzzTarget.parse("text/html", data)),
  TAR(data -> ArchiveFuzzTarget.tar(data, TempDirectoryHolder.PATH)),
  ZIP(data -> ArchiveFuzzTarget.zip(data, TempDirectoryHolder.PATH)),
  WHEEL(data ->
      ValidatedWheel.open(writeTempFile("tool-1.0-py3-none-any.whl", data), ArchiveLimits.DEFAULT)
          .close()),
  SERVER_RESULT(data -> ActionResultTargetHolder.TARGET.read(data));

  /// A function that parses one fuzzer input, and throws an exception if the input is invalid.
  @FunctionalInterface
  private interface ParseFunction {
    void parse(byte[] data) throws IOException, InterruptedException, AttestationRejectedException;
  }

  /// Holds a lazily created temporary directory for parsers that read their input from a file.
  private static final class TempDirectoryHolder {
    static final Path PATH = createDirectory();

    private static Path createDirectory() {
      try {
        return Files.createTempDirectory("asaman-fuzz").toRealPath();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static final class ActionResultTargetHolder {
    static final ActionResultFuzzTarget TARGET = createTarget();

    private static ActionResultFuzzTarget createTarget() {
      try {
        return new ActionResultFuzzTarget(TempDirectoryHolder.PATH);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private final ParseFunction parseFunction;

  FuzzedParser(ParseFunction parseFunction) {
    this.parseFunction = parseFunction;
  }

  /// Runs this parser on the input, and ignores the exceptions that normally signal invalid input.
  /// Any other failure propagates, so that the fuzzer reports it as a bug.
  void parseIgnoringExpectedErrors(byte[] data) throws InterruptedException {
    try {
      parseFunction.parse(data);
    } catch (AsamanException
        | IllegalArgumentException
        | AttestationRejectedException
        | IOException _) {
      // These exceptions are normal rejections of invalid input, which asaman reports to the user.
    }
  }

  private static Path writeTempFile(String name, byte[] data) throws IOException {
    return Files.write(TempDirectoryHolder.PATH.resolve(name), data);
  }

  private static void parseDependencyFile(String name, byte[] data) throws IOException {
    DependencyFileReader reader =
        new DependencyFileReader(
            Map.of(),
            () -> Map.of("python_version", "3.11"),
            GroupAndExtraSelection.BUILD_DEFAULTS);
    var _ = reader.read(writeTempFile(name, data), new ArrayList<>());
  }
}
