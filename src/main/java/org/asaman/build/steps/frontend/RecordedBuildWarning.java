package org.asaman.build.steps.frontend;

import org.asaman.formats.problem.Message;

/// A warning that is both printed and stored in the wheel's build record.
///
/// @param recordedText the text in the build record. Rewording it changes files that users commit
/// @param message the warning to print
public record RecordedBuildWarning(String recordedText, Message message) {}
