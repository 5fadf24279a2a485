package org.asaman.proof.result;

import java.util.List;

/// The verification settings that became less strict since the baseline given with `--since`.
///
/// @param reference the baseline as the user typed it: a Git revision or a file
public record LoosenedSettingsReport(
    String reference, List<LoosenedVerificationSetting> settings) {}
