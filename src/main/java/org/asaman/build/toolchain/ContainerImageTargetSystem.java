package org.asaman.build.toolchain;

import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.python.PythonInterpreter;

/// Provides Python, compilers and libraries from the container image or other root file system
/// given by `--root`.
record ContainerImageTargetSystem(
    PythonInterpreter python, RootfsProgramRunner image, Supplier<BuildRecord.Root> rootfsInfo)
    implements TargetSystem {
  @Override
  public Optional<RootfsProgramRunner> rootfs(PackagePins pins) {
    return Optional.of(image);
  }

  @Override
  public Optional<BuildRecord.Root> describeRootfs() {
    return Optional.of(rootfsInfo.get());
  }
}
