package org.asaman.rebuild.service;

import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;

/// Prevents the progress display from showing a wheel as passed while a later check can still fail
/// it.
public final class ProvisionalProgress {
  private ProvisionalProgress() {}

  /// Returns a listener that shows each passing wheel with a neutral `label`, such as `rebuilt`.
  public static ProgressListener withSuccessLabel(String label, ProgressListener listener) {
    return event ->
        listener.onEvent(
            event
                        instanceof
                        ProgressEvent.Finished(String subject, ProgressEvent.Outcome outcome, _)
                    && outcome == ProgressEvent.Outcome.REPRODUCIBLE
                ? new ProgressEvent.Finished(subject, outcome, label)
                : event);
  }
}
