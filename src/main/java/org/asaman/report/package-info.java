/// Formats verification results as text, Markdown, JSON, SARIF and HTML.
///
/// Start at [VerificationReport].
///
/// That class groups and counts the policy's decisions, and the formatters only print them. The
/// JSON format also includes each wheel's result. The resource `rules.json` has the text of each
/// finding type, for the reports and for `docs/rules.md`. The `.js` files in `report` draw the HTML
/// page.
///
/// Each update has an [UpdateRow], which [UpdateTable] lays out as text.
package org.asaman.report;
