package org.asaman.build.steps.repair;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Version;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.python.LinuxPlatformTag;

/// Says what to do if `repair.py` cannot give a wheel its platform tag.
///
/// The script's own advice assumes a build with this machine's compilers. It cannot be reworded
/// there, because the script is an input of every repair.
///
/// @param platform the tag that `--plat` asks for, if any
record RepairRefusalHints(
    SourcePackage source, TargetSystem system, Optional<LinuxPlatformTag> platform) {
  /// The glibc versions that conda-forge can link with, newest first.
  private static final List<String> SYSROOT_VERSIONS = List.of("2.34", "2.28", "2.17");

  private static final LinuxPlatformTag USUAL_TAG = LinuxPlatformTag.parse("manylinux_2_28");

  private static final Hint REMOVE_PLAT =
      new Hint.Advice(
          "to let asaman choose the tag, run `asaman build` without `--plat`",
          "to let asaman choose the tag, remove `plat` from your settings");

  private static final String NEW_SYMBOLS_ADVICE = "build on an older system";
  private static final String UNKNOWN_TAG_ADVICE = "name one of them";
  private static final String MISSING_LIBRARY_ADVICE = "install the package";

  /// Returns the hints for a refusal.
  ///
  /// @param scriptAdvice the `hint` field of the script's answer, which may be empty
  List<Hint> forRefusal(String scriptAdvice) {
    List<Hint> scriptHints =
        List.of(scriptAdvice.lines().findFirst().map(Hint::of).orElse(BuildHints.REPORT_UPSTREAM));
    if (!system.bundlesLibraries()) {
      return scriptHints;
    }
    PinnedToolchain toolchain = system.toolchain().orElseThrow();
    if (platform.filter(tag -> tag.family() == LinuxPlatformTag.Family.MUSLLINUX).isPresent()) {
      return List.of(USUAL_TAG.suggest("as hermetic builds need glibc"));
    }
    Optional<Hint> machineHint =
        platform.flatMap(tag -> tag.wrongMachineHint(toolchain.spec().platform().toString()));
    if (machineHint.isPresent()) {
      return List.of(machineHint.get());
    }
    // Three refusals need other advice in a hermetic build. The script reports no code for them,
    // so its fixed advice serves as one.
    if (scriptAdvice.startsWith(NEW_SYMBOLS_ADVICE)) {
      return platform
          .map(tag -> olderGlibcHints(toolchain, tag))
          .orElse(List.of(BuildHints.REPORT_UPSTREAM));
    }
    if (scriptAdvice.startsWith(UNKNOWN_TAG_ADVICE)) {
      return List.of(USUAL_TAG.suggest("to use a known tag"));
    }
    if (scriptAdvice.startsWith(MISSING_LIBRARY_ADVICE)) {
      return List.of(
          source.settingsHint(
              "to copy the library into the wheel", Map.of("libraries", List.of("CONDA-PACKAGE"))),
          source.settingsHint(
              "to load it from the system at run time",
              Map.of("system-libraries", List.of("LIBRARY"))));
    }
    return scriptHints;
  }

  /// Suggests the newest glibc that the tag allows, unless the build already links with it. Then a
  /// prebuilt library needs the newer symbols, and only a newer tag helps.
  private static List<Hint> olderGlibcHints(PinnedToolchain toolchain, LinuxPlatformTag tag) {
    List<Hint> hints = new ArrayList<>();
    SYSROOT_VERSIONS.stream()
        .filter(version -> isNewer(toolchain.glibcVersion(), version))
        .filter(version -> !isNewer(version, tag.libcVersion()))
        .findFirst()
        .filter(_ -> isNewer(toolchain.glibcVersion(), tag.libcVersion()))
        .ifPresent(version -> {
          ToolchainSpec spec =
              toolchain.spec().withoutPython().with(ToolchainSpec.Component.SYSROOT, version);
          String purpose = "to link with glibc " + version;
          hints.add(
              new Hint.Advice(
                  purpose + ", run `asaman build` with `--toolchain " + spec + "`",
                  purpose + ", run `asaman sync --toolchain " + spec + "`"));
        });
    hints.add(REMOVE_PLAT);
    return hints;
  }

  private static boolean isNewer(String version, String otherVersion) {
    return Version.parse(version).compareTo(Version.parse(otherVersion)) > 0;
  }
}
