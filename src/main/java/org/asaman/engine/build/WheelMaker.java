package org.asaman.engine.build;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.environment.ToolWheels;
import org.asaman.engine.event.Event;
import org.asaman.engine.exec.Action;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.process.OperatingSystem;

/// Makes the wheel of one package: evaluates its action, checks what came out and writes it
/// canonically.
record WheelMaker(RunParts parts) {

  BuiltWheel make(
      SourcePackage source, RequirementSource requirements, ToolWheels wheels, Repair repair)
      throws InterruptedException {
    return parts
        .setup
        .host()
        .alone(source.tree(), () -> makeAtOnce(source, requirements, wheels, repair));
  }

  /// Does not wait for another build of the same source, which may itself wait for this one.
  BuiltWheel makeAtOnce(
      SourcePackage source, RequirementSource requirements, ToolWheels wheels, Repair repair)
      throws InterruptedException {
    long began = System.nanoTime();
    Attempts.Attempt attempt =
        parts.attempts.build(source, requirements, wheels, BuildVariant.NONE);
    Backend.Built built = parts.logs.built(source, attempt.result());
    return checked(
        source.isFolder() ? source.with(built.release()) : source, attempt, built, repair, began);
  }

  private BuiltWheel checked(
      SourcePackage source,
      Attempts.Attempt attempt,
      Backend.Built built,
      Repair repair,
      long began)
      throws InterruptedException {
    parts.listener.on(new Event.Phase(source.subject(), "check"));
    CanonicalForms.Form form;
    try {
      form = parts.forms.of(source, built);
    } finally {
      Path _ = parts.logs.keep(source, attempt.result());
    }
    if (OperatingSystem.isWindows() && !form.pure()) {
      throw BuildLogs.nativeCode(source);
    }
    Action action = parts.attempts.remember(attempt, form.pure());
    Backend.Built plain =
        new Backend.Built(built.fileName(), parts.settings.raw() ? built.wheel() : form.digest());
    // No other root or system has the libraries of a hermetic build.
    boolean hermetic = parts.toolchain.isHermetic();
    Optional<Repaired> repaired =
        (repair.isNone() && !hermetic) || built.isForAnyPlatform()
            ? Optional.empty()
            : Optional.of(
                parts.repairs.of(
                    source,
                    plain,
                    hermetic ? repair.grafting() : repair,
                    BuildVariant.NONE,
                    false));
    Backend.Built handedOut = repaired.map(done -> parts.forms.written(source, done)).orElse(plain);
    return new BuiltWheel(
        source,
        handedOut.fileName(),
        handedOut.wheel(),
        built.wheel(),
        hermetic ? handedOut : plain,
        form.pure(),
        parts.settings.raw() ? List.of() : form.changes(),
        remarks(source, attempt, form),
        action,
        attempt.cached() && repaired.map(Repaired::cached).orElse(true),
        attempt,
        repaired,
        began);
  }

  /// What is odd about the wheel and its build; a pure wheel depends on no processor.
  private List<String> remarks(
      SourcePackage source, Attempts.Attempt attempt, CanonicalForms.Form form) {
    if (form.pure()) {
      return form.remarks();
    }
    String log = parts.logs.text(attempt.result());
    return Stream.of(
            form.remarks().stream(),
            Stream.of("has machine code, which asaman makes reproducible only on Linux")
                .filter(_ -> OperatingSystem.current() == OperatingSystem.MACOS),
            NativeSwitch.remark(log, source.environment()).stream(),
            attempt.crates().flatMap(NativeSwitch::remark).stream())
        .flatMap(Function.identity())
        .toList();
  }
}
