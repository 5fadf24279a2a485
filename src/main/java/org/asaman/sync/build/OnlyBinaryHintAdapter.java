package org.asaman.sync.build;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.conda.cross.NativeOrCrossBuildStrategy;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.index.SdistFinder;
import org.asaman.sync.plan.SyncPlan;

/// Corrects a hint that suggests `--only-binary`, if adding that option alone would fail. If the
/// sync ran with `--locked`, the corrected hint suggests a command without `--locked`. If the
/// application's lock omits the published wheel, an extra hint says how to add it.
record OnlyBinaryHintAdapter(
    SyncPlan plan, PublishedWheelFinder publishedWheels, SyncCommandLine commandLine) {

  Message adapt(Message message) {
    return message.withoutHints().withHints(message.hints().stream().flatMap(this::adapt).toList());
  }

  private Stream<Hint> adapt(Hint hint) {
    Optional<OnlyBinaryOptionValue> entry = entrySuggestedBy(hint);
    List<Hint> firstSteps = entry.map(publishedWheels::lockWheelHints).orElse(List.of());
    if (entry.isEmpty() || (firstSteps.isEmpty() && !plan.request().locked())) {
      return Stream.of(hint);
    }
    return Stream.concat(
        firstSteps.stream(), Stream.of(commandLine.onlyBinaryHint(List.of(entry.get()), "run")));
  }

  private Optional<OnlyBinaryOptionValue> entrySuggestedBy(Hint hint) {
    return plan.wheels().stream()
        .flatMap(planned ->
            planned.line().project().stream()
                .flatMap(name ->
                    Stream.of(
                        OnlyBinaryOptionValue.of(name),
                        NativeOrCrossBuildStrategy.of(planned.target().key().platform())
                            .onlyBinary(name))))
        .filter(entry -> hint.equals(SdistFinder.onlyBinaryHint(entry.toString())))
        .findFirst();
  }
}
