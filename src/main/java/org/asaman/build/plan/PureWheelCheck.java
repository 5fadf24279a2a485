package org.asaman.build.plan;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.SdistFinder;

/// Checks that a wheel which one Python has built can serve another Python.
public final class PureWheelCheck {
  private PureWheelCheck() {}

  /// Returns the error for a wheel of `build-python` that [#findMismatch] rejects.
  public static Message buildPythonError(
      ProjectName project, PackageSettingsFile settings, String reason) {
    return Message.of("`build-python` needs a pure wheel that fits each of your Pythons")
        .withCause(reason)
        .withHints(Hint.of("remove `build-python` of " + project + " from " + settings.path()));
  }

  public static String describeImpure(String fileName) {
    return fileName + " is not a pure Python wheel";
  }

  /// Returns why `python` cannot use this wheel, or empty if the wheel is pure and fits.
  public static Optional<String> findMismatch(
      WheelName name, Path wheel, LockedInterpreter python) {
    if (!name.isForAnyPlatform()
        || !name.tags().stream().allMatch(tag -> tag.abi().equals("none"))) {
      return Optional.of(describeImpure(name.fileName()));
    }
    if (!python.canInstall(name)) {
      return Optional.of("Python " + python.minor() + " cannot install " + name.fileName());
    }
    return WheelMetadataReader.readHeaders(wheel).values("Requires-Python").stream()
        .filter(specifier -> !SdistFinder.allowsPython(specifier, Version.parse(python.version())))
        .map(specifier ->
            "the wheel requires Python "
                + DisplayTextSanitizer.truncate(specifier, 60)
                + ", not "
                + python.version())
        .findFirst();
  }
}
