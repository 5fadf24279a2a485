package org.asaman.report;

import java.util.function.Consumer;
import org.asaman.formats.problem.Hint;

/// The callbacks that print a text report. Each callback must escape control characters, because
/// the text may come from a malicious package.
///
/// @param prose prints a sentence, wrapped to `width` columns
/// @param verbatim prints a line quoted from a file, without wrapping
public record TextReportSink(
    Consumer<String> prose, Consumer<String> verbatim, Consumer<Hint> hint, int width) {}
