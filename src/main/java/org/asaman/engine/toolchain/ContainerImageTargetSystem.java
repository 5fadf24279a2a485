package org.asaman.engine.toolchain;

import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.conda.PackagePins;
import org.asaman.engine.execution.sandbox.RootfsProgramRunner;
import org.asaman.engine.python.PythonInterpreter;
import org.asaman.formats.buildrecord.BuildRecord;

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
