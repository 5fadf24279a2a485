package org.asaman.engine.build.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.engine.build.repair.RepairedWheel;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;

/// Reports warnings about a built wheel, such as unpinned build tools, network access during the
/// build, or bundled GPL code.
public record WheelWarningReporter(
    PackageIndexClient index,
    HermeticBuildRules rules,
    boolean hasBuildLock,
    ProgressListener listener) {
  private static final int MAX_LISTED_FILES = 8;

  void report(BuiltWheel wheel) {
    List<Message> warnings = new ArrayList<>();
    wheel
        .attempt()
        .requirements()
        .cutoff()
        .filter(cutoff -> !hasBuildLock && cutoff.reason() == ExcludeNewerCutoff.Reason.TODAY)
        .filter(_ -> wheel.source().kind() == SourcePackage.Kind.ARCHIVE)
        .ifPresent(cutoff ->
            warnings.add(
                Message.of(
                    (wheel.source().sdist().uploadTime().isEmpty()
                            ? "its upload date is not known"
                            : "your settings fit no earlier date")
                        + ", so it uses the build tools of "
                        + cutoff.instant().toString().substring(0, 10)
                        + (wheel.source().sdist().url().isPresent()
                            ? "; asaman lock pins them"
                            : "; choose a date with --exclude-newer"))));
    if (!hasBuildLock) {
      warnings.addAll(wheel.attempt().requirements().cutoffWarnings(index));
    }
    if (wheel.source().config().allowsNetwork()) {
      warnings.add(
          Message.of(
              "was built with network access (allow-network): nobody checked what it downloaded"));
    }

    wheel.warnings().forEach(warning -> warnings.add(Message.of(warning)));
    if (!wheel.prebuiltBinaries().isEmpty()) {
      warnings.add(
          Message.of(
              "its build only copied machine code from the sdist, so nobody here compiled it: "
                  + ProblemFormatter.abbreviateList(wheel.prebuiltBinaries(), MAX_LISTED_FILES)));
    }
    PackageBuildConfig settings = wheel.source().config();
    if (!rules.bundlesExtraFiles()
        && (settings.get(PackageSettings.INCLUDE).isPresent()
            || settings.get(PackageSettings.SYSTEM_LIBRARIES).isPresent())) {
      warnings.add(
          Message.of(
              "'include' and 'system-libraries' change nothing here; run asaman lock --hermetic --upgrade"));
    }
    WheelName name = WheelName.parse(wheel.fileName());
    if (settings.autoBuildTag()
        ? !name.hasAutoBuildTag()
        : settings.get(PackageSettings.BUILD_TAG).isPresent()
            && !settings.get(PackageSettings.BUILD_TAG).equals(name.build())) {
      warnings.add(Message.of("'build-tag' changes nothing in a raw wheel"));
    }
    bundledLibraryNames(wheel, RepairedWheel.BundledPackage::isGpl)
        .ifPresent(names ->
            warnings.add(
                Message.of(
                    "bundles code under the GPL, whose terms apply if you pass the wheel on: "
                        + names)));
    warnings.forEach(warning -> listener.warn(warning.at(wheel.subject())));
    bundledLibraryNames(wheel, RepairedWheel.BundledPackage::isMissingLicenseText)
        .map(names ->
            new ProgressEvent.Warning(
                wheel.subject()
                    + ": lacks a licence text, as conda-forge's package has none: "
                    + names))
        .ifPresent(warning -> listener.onEvent(new ProgressEvent.VerboseMessage(warning)));
  }

  private static Optional<String> bundledLibraryNames(
      BuiltWheel wheel, Predicate<RepairedWheel.BundledPackage> filter) {
    return wheel
        .repaired()
        .map(repairedWheel ->
            repairedWheel.bundledPackages().stream()
                .filter(filter)
                .map(RepairedWheel.BundledPackage::displayName)
                .collect(Collectors.joining(", ")))
        .filter(names -> !names.isEmpty());
  }
}
