/// Formats verification results as text, Markdown, JSON, SARIF and HTML.
///
/// Start at [VerificationReport].
package org.asaman.apps.report;
