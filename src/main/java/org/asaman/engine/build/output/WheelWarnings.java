package org.asaman.engine.build.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.build.repair.RepairedWheel;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;

/// Says what makes a wheel weaker than it could be.
///
/// @param locked whether a lock pins the tools of all packages
public record WheelWarnings(
    IndexClient index, HermeticBuildRules rules, boolean locked, ProgressListener listener) {
  private static final int MOST_SHOWN = 8;

  void show(BuiltWheel made) {
    List<String> warnings = new ArrayList<>();
    made.attempt()
        .requirements()
        .cutoff()
        .filter(asOf -> !locked && asOf.reason() == ResolutionCutoff.Reason.TODAY)
        .filter(_ -> made.source().kind() == SourcePackage.Kind.ARCHIVE)
        .ifPresent(asOf ->
            warnings.add(
                (made.source().sdist().uploadTime().isEmpty()
                        ? "its upload date is not known"
                        : "your settings fit no earlier date")
                    + ", so it uses the build tools of "
                    + asOf.instant().toString().substring(0, 10)
                    + (made.source().sdist().url().isPresent()
                        ? "; asaman lock pins them"
                        : "; choose a date with --exclude-newer")));
    if (!locked) {
      warnings.addAll(made.attempt().requirements().cutoffWarnings(index));
    }
    if (made.source().config().allowsNetwork()) {
      warnings.add(
          "was built with network access (allow-network): nobody checked what it downloaded");
    }

    warnings.addAll(made.warnings());
    if (!made.prebuiltBinaries().isEmpty()) {
      warnings.add(
          "its build only copied machine code from the sdist, so nobody here compiled it: "
              + ProblemFormatter.some(made.prebuiltBinaries(), MOST_SHOWN));
    }
    PackageConfig settings = made.source().config();
    if (!rules.bundlesExtraFiles()
        && (settings.get(PackageSettings.INCLUDE).isPresent()
            || settings.get(PackageSettings.SYSTEM_LIBRARIES).isPresent())) {
      warnings.add(
          "'include' and 'system-libraries' change nothing here; run asaman lock --hermetic --upgrade");
    }
    WheelName name = WheelName.parse(made.fileName());
    if (settings.autoBuildTag()
        ? !name.hasAutoBuildTag()
        : settings.get(PackageSettings.BUILD_TAG).isPresent()
            && !settings.get(PackageSettings.BUILD_TAG).equals(name.build())) {
      warnings.add("'build-tag' changes nothing in a raw wheel");
    }
    bundled(made, RepairedWheel.BundledPackage::isGpl)
        .ifPresent(names ->
            warnings.add(
                "bundles code under the GPL, whose terms apply if you pass the wheel on: "
                    + names));
    warnings.forEach(warning -> listener.warn(made.subject() + ": " + warning));
    bundled(made, RepairedWheel.BundledPackage::isMissingLicenseText)
        .map(names ->
            new ProgressEvent.Warning(
                made.subject()
                    + ": lacks a licence text, as conda-forge's package has none: "
                    + names))
        .ifPresent(warning -> listener.onEvent(new ProgressEvent.VerboseMessage(warning)));
  }

  private static Optional<String> bundled(BuiltWheel made, Predicate<RepairedWheel.BundledPackage> which) {
    return made.repaired()
        .map(done ->
            done.bundledPackages().stream()
                .filter(which)
                .map(RepairedWheel.BundledPackage::displayName)
                .collect(Collectors.joining(", ")))
        .filter(names -> !names.isEmpty());
  }
}
