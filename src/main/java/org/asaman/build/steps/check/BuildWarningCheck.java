package org.asaman.build.steps.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.build.buildenv.BuildEnvironmentVariables;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.steps.frontend.UnoptimizedBuildDetector;
import org.asaman.build.steps.repair.RepairedWheel;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.event.ProgressEvent;

/// Reports warnings about a built wheel, such as unpinned build tools, network access during the
/// build, or bundled GPL code.
public record BuildWarningCheck(NewWheelChecker.Context context) implements WheelCheck<NewWheel> {
  private static final int MAX_LISTED_FILES = 8;

  @Override
  public Optional<Problem> check(NewWheel newWheel) {
    BuiltWheel wheel = newWheel.built();
    SourcePackage source = wheel.source();
    List<Message> warnings = new ArrayList<>();
    if (!context.hasBuildLock()) {
      ResolvedBuildRequirements requirements = wheel.attempt().requirements();
      requirements
          .cutoff()
          .filter(cutoff -> cutoff.reason() == ExcludeNewerCutoff.Reason.TODAY)
          .filter(_ -> source.kind() == SourcePackage.Kind.ARCHIVE)
          .ifPresent(cutoff -> warnings.add(latestToolsWarning(source.sdist(), cutoff)));
      warnings.addAll(requirements.cutoffWarnings(context.index()));
    }
    if (source.config().allowsNetwork()) {
      warnings.add(
          Message.of(
              "the build had network access, and its downloads were not verified",
              source.settingsHint(
                  "to verify each download", Map.of("sources", BuildHints.SOURCES_TEMPLATE)),
              Hint.of("then remove the package's `allow-network` setting")));
    }

    wheel.warnings().forEach(warning -> warnings.add(warning.message()));
    if (!wheel.pure()) {
      UnoptimizedBuildDetector.findWarning(
              source,
              wheel.attempt().toolWheels(),
              () -> context.logs().read(wheel.attempt().result()))
          .ifPresent(warnings::add);
    }
    if (!wheel.prebuiltBinaries().isEmpty()) {
      warnings.add(
          Message.of("the wheel has prebuilt binaries from the sdist, not compiled here")
              .withDetail(
                  ProblemFormatter.abbreviateList(wheel.prebuiltBinaries(), MAX_LISTED_FILES))
              .withHints(Hint.of("use the wheel only if you trust the publisher of these files")));
    }
    findBuildPathWarning(wheel).ifPresent(warnings::add);
    PackageBuildConfig settings = source.config();
    if (!context.system().rules().bundlesExtraFiles()
        && (settings.get(PackageSettings.INCLUDE).isPresent()
            || settings.get(PackageSettings.SYSTEM_LIBRARIES).isPresent())) {
      warnings.add(
          Message.of(
                  "this build ignores the `include` and `system-libraries` settings",
                  BuildHints.hermeticUpgrade("to apply them"))
              .withDetail(
                  "they need conda-forge's compilers (a hermetic build) and a recent build lock"));
    }
    WheelName name = wheel.wheelName();
    if (settings.autoBuildTag()
        ? !name.hasAutoBuildTag()
        : settings.get(PackageSettings.BUILD_TAG).isPresent()
            && !settings.get(PackageSettings.BUILD_TAG).equals(name.build())) {
      warnings.add(
          Message.of(
              "the `build-tag` setting is ignored for raw (unmodified) wheels",
              Hint.of("remove `build-tag`, or build without the `raw` option of `asaman build`")));
    }
    String gplLibraries = bundledLibraryNames(wheel, RepairedWheel.BundledPackage::isGpl);
    if (!gplLibraries.isEmpty()) {
      warnings.add(
          Message.of("the wheel bundles code under the GPL")
              .withDetail(gplLibraries)
              .withHints(Hint.of("check the license terms before you distribute the wheel"))
              .withHints(lgplVariantHints(wheel)));
    }
    warnings.forEach(warning -> context.listener().warn(warning.at(wheel.subject())));
    String unlicensed =
        bundledLibraryNames(wheel, RepairedWheel.BundledPackage::isMissingLicenseText);
    if (!unlicensed.isEmpty()) {
      Message warning =
          Message.of("the wheel bundles libraries without their license text")
              .at(wheel.subject())
              .withCause("conda-forge provides none for " + unlicensed)
              .withHints(Hint.of("include the license text if you distribute the wheel"));
      context
          .listener()
          .onEvent(new ProgressEvent.VerboseMessage(new ProgressEvent.Warning(warning)));
    }
    return Optional.empty();
  }

  private Optional<Message> findBuildPathWarning(BuiltWheel wheel) {
    String directory = BuildEnvironmentVariables.buildDirectory(wheel.release());
    List<String> files = BuildPathFinder.findIn(wheel, context.store());
    if (files.isEmpty()) {
      return Optional.empty();
    }
    String advice =
        wheel.source().isLocalProject()
            ? "write no absolute path into installed files"
            : "if a program follows that path, correct the build with the `patches` setting";
    return Optional.of(
        Message.of("the wheel points into the build directory, which no longer exists")
            .withCause(
                directory + " is in " + ProblemFormatter.abbreviateList(files, MAX_LISTED_FILES))
            .withHints(Hint.of(advice)));
  }

  private static Message latestToolsWarning(
      SourcePackage.SdistFile sdist, ExcludeNewerCutoff cutoff) {
    String date = cutoff.instant().toString().substring(0, 10);
    return Message.of("its build dependencies are the latest as of " + date + ", and may change")
        .withCause(
            sdist.uploadTime().isEmpty()
                ? "the upload date of its sdist is unknown"
                : "no older versions satisfy your settings")
        .withHints(
            sdist.url().isPresent()
                ? Hint.of("to lock them, run `asaman lock` on your requirements")
                : Hint.of("pass a fixed date with `--exclude-newer`"));
  }

  /// Suggests the LGPL variant of each bundled library that is pinned in its GPL variant.
  private List<Hint> lgplVariantHints(BuiltWheel wheel) {
    List<String> bundledNames =
        wheel.grafts().stream()
            .flatMap(graft -> graft.owner().stream())
            .map(BuildRecord.Owner::name)
            .toList();
    List<String> requirements =
        wheel.source().pins().packages().stream()
            .filter(pin -> bundledNames.contains(pin.name()))
            .flatMap(pin -> pin.lgplVariant().stream())
            .distinct()
            .toList();
    String purpose = "to use conda-forge's build without GPL code";
    return requirements.isEmpty()
        ? List.of()
        : List.of(
            BuildHints.librariesHint(wheel.source(), context.system(), purpose, requirements));
  }

  private static String bundledLibraryNames(
      BuiltWheel wheel, Predicate<RepairedWheel.BundledPackage> filter) {
    return wheel.repaired().stream()
        .flatMap(repairedWheel -> repairedWheel.bundledPackages().stream())
        .filter(filter)
        .map(RepairedWheel.BundledPackage::displayName)
        .collect(Collectors.joining(", "));
  }
}
