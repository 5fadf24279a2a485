package org.asaman.check.result;

import java.util.List;

/// The verification settings that are less strict now than in the earlier revision given with
/// `--since`.
///
/// @param reference the value of `--since`: a Git revision such as `origin/main`, or a file
public record LoosenedVerificationSettingsReport(
    String reference, List<LoosenedVerificationSetting> settings) {
  public boolean hasOtherIndexes() {
    return settings.stream()
        .anyMatch(setting -> setting.kind().equals(LoosenedVerificationSetting.Kind.INDEX));
  }
}
