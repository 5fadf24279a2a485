package org.asaman.engine.toolchain;

import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.execution.sandbox.RootfsExecutionContext;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.buildrecord.BuildRecord;

/// The container image or other root file system of `--root`.
record ContainerImageSystem(Interpreter python, RootfsExecutionContext image, Supplier<BuildRecord.Root> facts)
    implements TargetSystem {
  @Override
  public Optional<RootfsExecutionContext> root(PackagePins pins) {
    return Optional.of(image);
  }

  @Override
  public Optional<BuildRecord.Root> recordedRoot() {
    return Optional.of(facts.get());
  }
}
