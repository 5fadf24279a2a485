package org.asaman.sync.check;

import static org.asaman.build.steps.check.NewWheelChecker.BUILT;
import static org.asaman.build.steps.check.NewWheelChecker.DOWNLOADED;
import static org.asaman.build.steps.check.NewWheelChecker.INSTALLABLE;
import static org.asaman.sync.build.PlannedWheelChecker.FINAL;
import static org.asaman.sync.build.PlannedWheelChecker.FIXABLE;
import static org.asaman.sync.build.PlannedWheelChecker.SHARED;

import java.util.List;
import org.asaman.build.steps.check.BuildWarningCheck;
import org.asaman.build.steps.check.BundledSystemLibraryCheck;
import org.asaman.build.steps.check.ImportCheck;
import org.asaman.build.steps.check.MissingWheelFilesCheck;
import org.asaman.build.steps.check.PublishedImportCheck;
import org.asaman.build.steps.check.WheelCheckStage;
import org.asaman.build.steps.check.WheelSizeCheck;
import org.asaman.build.steps.check.YankedReleaseCheck;
import org.asaman.sync.build.BuildPythonCheck;

/// The checks of a wheel, in the order in which they run.
///
/// `asaman build` and `asaman sync` run the first three stages for each wheel that they build or
/// download. A sync then runs the other stages for all its wheels, even existing or shared ones.
/// What the user can accept is not listed here: `GateStep` collects that after these checks.
///
/// `WheelBuilder` has already refused a wheel that is malformed or has the wrong tag. That is part
/// of the build, so it also applies to build tools and to the rebuilds of `asaman verify`.
public final class WheelChecks {
  public static final List<WheelCheckStage.Entry<?, ?>> ALL =
      List.of(
          BUILT.runs(BuildWarningCheck::new),
          BUILT.runs(YankedReleaseCheck::new),
          BUILT.runs(MissingWheelFilesCheck::new),
          BUILT.runs(PublishedWheelCheck::new),
          BUILT.runs(WheelSizeCheck::new),
          BUILT.runs(BundledSystemLibraryCheck::new),
          INSTALLABLE.runs(ImportCheck::new),
          DOWNLOADED.runs(PublishedImportCheck::new),
          FIXABLE.runs(KeptWheelCheck::new),
          FIXABLE.runs(AppliedPatchCheck::new),
          SHARED.runs(SharedWheelCheck::new),
          FINAL.runs(_ -> new BuildPythonCheck()),
          FINAL.runs(ReproducibilityCheck::new),
          FINAL.runs(LockedDependencyCheck::new));

  private WheelChecks() {}
}
