package org.asaman.proof.model;

import java.util.List;

/// The earlier state that a run left out, and what was loosened since then.
///
/// @param reference a git revision or a file, as the user named it
public record SettingsLoosenedSinceBaseline(
    String reference, List<LoosenedVerificationSetting> settings) {}
