package org.asaman.build.steps.check;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.steps.frontend.BuildLogReporter;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.build.toolchain.hermetic.CompileTimeEstimator;
import org.asaman.build.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.formats.config.ConfigReader;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.platform.DistroPackageLookup;
import org.asaman.host.sdist.SdistFileListing;

/// Explains why a built wheel lacks files or libraries that the published wheel has.
record MissingWheelFilesAdvisor(DiskCacheStore store, TargetSystem system, BuildLogReporter logs) {
  /// Returns advice about a shared library that is in the published wheel but missing from the
  /// built wheel.
  ///
  /// The usual advice is to add the library to the `libraries` setting. If the library was already
  /// available to the build, the advice is to use the published wheel.
  Message diagnoseMissingLibrary(
      BuiltWheel wheel,
      WheelContents contents,
      Supplier<WheelContents> pinnedLibraries,
      String library) {
    if (!system.bundlesLibraries()) {
      return Message.of(
          "the build either does not use them, or links to those of your system",
          publishedWheelHint(wheel));
    }
    if (library.startsWith("libbrotli") && contents.hasLibrary("libfreetype.so")) {
      return Message.of(
          "conda-forge's FreeType is built without them, so WOFF2 fonts do not work",
          publishedWheelHint(wheel));
    }
    return pinnedLibraries.get().hasLibrary(library + ".so")
        ? Message.of(
            "they were available, but the build did not use them, so a feature may be missing",
            publishedWheelHint(wheel))
        : Message.of(
            "they were not available to the build, so a feature may be missing",
            missingLibraryHint(wheel, library));
  }

  private Hint missingLibraryHint(BuiltWheel wheel, String library) {
    return DistroPackageLookup.findCondaPackage(
            DistroPackageLookup.Kind.LIBRARY, library.replaceFirst("^lib", ""))
        .map(condaPackage ->
            BuildHints.librariesHint(
                wheel.source(), system, "if you need " + library, List.of(condaPackage)))
        .orElseGet(() -> publishedWheelHint(wheel));
  }

  /// Returns a warning if the log says that the build continued without a missing program. If there
  /// is no published wheel to compare with, this is the only sign that files are missing.
  Optional<Message> warnOfSkippedProgram(BuiltWheel wheel) {
    return findMissingProgram(wheel, loggedPrograms(wheel), List.of())
        .map(program ->
            Message.of("the wheel may lack files", programHints(wheel, program))
                .at(wheel.subject())
                .withCause(
                    "the build did not find the program " + program + ", and went on without it"));
  }

  /// Returns a diagnosis if the build probably needed a missing program to create `missingFiles`.
  ///
  /// @param likelyPrograms the programs that usually create such files, such as `msgfmt`
  private Optional<Message> diagnoseMissingProgram(
      BuiltWheel wheel, List<String> missingFiles, List<String> likelyPrograms) {
    // Programs that the log does not mention are only guesses. Use them only for a hermetic build,
    // where asaman can check which programs were installed.
    Stream<String> guesses =
        system.bundlesLibraries()
            ? Stream.concat(
                likelyPrograms.stream(), OptionalProgramFinder.findInScripts(wheel.source(), store))
            : Stream.empty();
    return findMissingProgram(wheel, Stream.concat(loggedPrograms(wheel), guesses), missingFiles)
        .map(program ->
            Message.of(
                    "the build probably needs the program " + program + " to make them",
                    programHints(wheel, program))
                .withHints(publishedWheelHint(wheel)));
  }

  private Stream<String> loggedPrograms(BuiltWheel wheel) {
    return OptionalProgramFinder.findInLog(logs.read(wheel.attempt().result()));
  }

  private Optional<String> findMissingProgram(
      BuiltWheel wheel, Stream<String> programs, List<String> missingFiles) {
    return programs
        .distinct()
        .filter(program -> OptionalProgramFinder.mayCreate(program, missingFiles))
        .filter(program ->
            wheel.attempt().toolWheels().stream()
                .noneMatch(tool -> tool.name().value().equals(program)))
        .filter(program ->
            system
                .rootfs(wheel.source().pins())
                .filter(root -> OptionalProgramFinder.isInstalled(program, root.rootfs()))
                .isEmpty())
        .findFirst();
  }

  private Hint[] programHints(BuiltWheel wheel, String program) {
    DistroPackageLookup.Kind kind = DistroPackageLookup.Kind.PROGRAM;
    return system.bundlesLibraries()
        ? new Hint[] {
          BuildHints.librariesHint(
              wheel.source(),
              system,
              "to supply that program",
              DistroPackageLookup.findCondaPackage(kind, program).stream().toList())
        }
        : system.distroPackageLookup().installHints(kind, program);
  }

  private Hint publishedWheelHint(BuiltWheel wheel) {
    return system.buildStrategy().onlyBinaryHint(wheel.release().name());
  }

  /// If the build skipped an extension module that failed to compile, returns a message with the
  /// compiler's error from the log.
  Optional<Message> diagnoseFailedExtension(BuiltWheel wheel) {
    return WheelContents.read(store.verifiedPath(wheel.digest()))
        .map(contents -> logs.findSkippedExtensionError(wheel.attempt().result(), contents))
        .filter(error -> !error.isEmpty())
        .map(error -> {
          List<Hint> remedies =
              logs.explain(wheel.source(), String.join("\n", error))
                  .hint()
                  .diagnosis()
                  .map(Message::hints)
                  .orElseGet(() -> List.of(missingExtensionHint(wheel.source())));
          return Message.of("an optional extension module failed to compile")
              .withOutput(error)
              .withHints(remedies);
        });
  }

  /// Returns a diagnosis if the package compiles its optional extensions only when a variable such
  /// as `USE_CYTHON` is set, and this build did not set it. Only hermetic builds set these
  /// variables automatically.
  private Optional<Message> diagnoseUnsetSwitch(SourcePackage source) {
    return new NativeDependencyScanner(source, store)
        .findSpeedupFlags().stream()
            .filter(name -> !source.pins().switches().contains(name))
            .filter(name -> !source.environment().containsKey(name))
            .findFirst()
            .map(name ->
                Message.of(
                    "the build compiles them only if " + name + " is set",
                    switchHint(source, name)));
  }

  private static Hint switchHint(SourcePackage source, String variable) {
    Map<String, Object> settings = new TreeMap<>();
    settings.put(PackageSettings.ENVIRONMENT.key(), Map.of(variable, "1"));
    List<String> tools = PackagePins.impliedBuildTools(List.of(variable), source.name());
    if (!tools.isEmpty()) {
      settings.put(
          PackageSettings.EXTRA_BUILD_REQUIRES.key(),
          Stream.concat(source.config().extraBuildRequires().stream(), tools.stream()).toList());
    }
    return source.settingsHint("to compile these speed-ups", settings);
  }

  private Hint missingExtensionHint(SourcePackage source) {
    return system
        .distroPackageLookup()
        .missingExtensionHint(
            source.settingsHint(
                "to supply a library or set a build option",
                BuildHints.LIBRARY_AND_VARIABLE_TEMPLATE));
  }

  Message diagnoseMissingFiles(BuiltWheel wheel, List<String> missingFiles) {
    SourcePackage source = wheel.source();
    if (missingFiles.stream().anyMatch(MachineCode::isExtensionModule)) {
      if (new CompileTimeEstimator(source, store).compilesNothing()) {
        return Message.of(
            "the sdist's build compiles nothing, so the publisher made them with other tools",
            publishedWheelHint(wheel));
      }
      return diagnoseFailedExtension(wheel)
          .or(() -> diagnoseUnsetSwitch(source))
          .or(() -> diagnoseMissingProgram(wheel, missingFiles, List.of()))
          .orElseGet(() ->
              Message.of(
                  "the build probably needs a library, a compiler or a build option to compile them",
                  missingExtensionHint(source),
                  publishedWheelHint(wheel)));
    }
    Set<String> sdistPaths =
        SdistFileListing.read(source.sdist().fileName(), source.sdist().digest(), store)
            .files()
            .keySet();
    String firstFile = missingFiles.getFirst();
    if (sdistPaths.stream().anyMatch(path -> ("/" + path).endsWith("/" + firstFile))) {
      return Message.of(
          "the sdist has them, but the build leaves them out, perhaps for lack of a git checkout",
          publishedWheelHint(wheel),
          Hint.of(
              "to list them in the build's configuration, use the package's `patches` setting"));
    }
    boolean lacksTranslations =
        missingFiles.stream().anyMatch(path -> path.endsWith(".mo"))
            && sdistPaths.stream().anyMatch(path -> path.endsWith(".po"));
    return diagnoseMissingProgram(
            wheel, missingFiles, lacksTranslations ? List.of("msgfmt") : List.of())
        .orElseGet(() ->
            Message.of("the source distribution does not contain them", publishedWheelHint(wheel))
                .withHints(sourcesHint(source, firstFile, sdistPaths).stream().toList()));
  }

  /// Suggests the setting "sources", if the sdist has the directory that the file belongs in.
  private static Optional<Hint> sourcesHint(
      SourcePackage source, String file, Set<String> sdistPaths) {
    String topDirectory = file.replaceFirst("/.*", "/");
    return Stream.of("", "src/", "lib/", "python/")
        .filter(root -> sdistPaths.stream().anyMatch(path -> path.startsWith(root + topDirectory)))
        .map(root -> root + file)
        .filter(ConfigReader::isSafeRelativePath)
        .findFirst()
        .map(path ->
            source.settingsHint(
                "to download each file from where you trust it",
                Map.of("sources", BuildHints.sourcesWith("to", path))));
  }
}
