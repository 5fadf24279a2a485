package org.asaman.build.steps.wheel;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildLogReporter;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.host.python.PythonInterpreter;

/// Checks that the Python that built a wheel could install it. A backend chooses the wheel's tags
/// itself, and an old `setup.cfg` can make it write `py2-none-any`.
final class WheelTagCheck {
  private WheelTagCheck() {}

  /// Throws if `python` supports none of the wheel's tags. Skips the user's own project, and a
  /// package whose settings request the wheel's platform tag.
  static void requireSupportedTag(
      BuiltWheel wheel, PythonInterpreter python, BuildLogReporter logs) {
    WheelName name = wheel.wheelName();
    SourcePackage source = wheel.source();
    boolean needsOwnGlibc = wheel.repaired().isPresent() || !wheel.prebuiltBinaries().isEmpty();
    if (source.isLocalProject()
        || isSupported(name, python.tags(), needsOwnGlibc)
        || isPlatformRequested(name, source)) {
      return;
    }
    throw BuildLogReporter.errorWithoutLog(
        source,
        Message.of("the built wheel has a tag that does not fit")
            .withCause(LockedInterpreter.of(python) + " cannot install " + name.fileName())
            .withHints(
                logs.workaroundHint(source),
                Hint.of("to correct the tag in the source, use the package's `patches` setting")));
  }

  /// Returns true if one of the wheel's tags is among `supportedTags`.
  ///
  /// @param ignoresGlibcVersion true to accept any glibc version in the tag. Bundled or prebuilt
  ///   binaries may need a newer glibc than the build has
  static boolean isSupported(
      WheelName name, Collection<WheelTag> supportedTags, boolean ignoresGlibcVersion) {
    return name.tags().stream()
        .anyMatch(tag ->
            supportedTags.contains(tag)
                || (ignoresGlibcVersion
                    && supportedTags.stream().anyMatch(other -> differsOnlyInGlibc(tag, other))));
  }

  private static boolean differsOnlyInGlibc(WheelTag first, WheelTag second) {
    return first.interpreter().equals(second.interpreter())
        && first.abi().equals(second.abi())
        && withoutGlibcVersion(first).equals(withoutGlibcVersion(second));
  }

  private static String withoutGlibcVersion(WheelTag tag) {
    return tag.platform().replaceFirst("(?<=linux)[0-9_]+", "_");
  }

  private static boolean isPlatformRequested(WheelName name, SourcePackage source) {
    return Stream.concat(
            source.configSettings().values().stream().flatMap(List::stream),
            source.environment().values().stream())
        .map(value -> value.replaceAll("[-.]", "_"))
        .anyMatch(value ->
            name.tags().stream()
                .anyMatch(tag -> !tag.isAnyPlatform() && value.contains(tag.platform())));
  }
}
