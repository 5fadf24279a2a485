package org.asaman.report;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.resource.ClasspathResources;

/// Renders a report as a self-contained HTML page. The page embeds the report's JSON and the
/// JavaScript that displays it.
public final class HtmlReportFormatter {
  /// Matches the characters to escape when embedding JSON in HTML. A `<` could start a closing tag,
  /// and non-ASCII text could be decoded with the wrong charset.
  private static final Pattern HTML_UNSAFE_CHARACTERS = Pattern.compile("[^\\x00-~]|[<>&]");

  /// The JavaScript files to embed in the page, in dependency order.
  private static final List<String> SCRIPT_RESOURCES =
      List.of("words.js", "elements.js", "stress.js", "verify.js", "page.js");

  private HtmlReportFormatter() {}

  /// Returns the HTML page for a report.
  ///
  /// @param json the `--json` output of `asaman verify`, `asaman stress` or `asaman diff`
  public static String render(String json) {
    return renderPage(json, "none");
  }

  /// Returns the HTML report page for `asaman serve`. The page's Content Security Policy allows the
  /// search form to submit to the server.
  public static String renderForServer(String json) {
    return renderPage(json, "self");
  }

  public static String readStylesheet() {
    // `base.css` has the colours, fonts and page header that attestation pages use too.
    return ClasspathResources.text("evidence/base.css")
        + ClasspathResources.text("report/page.css");
  }

  private static String renderPage(String json, String formAction) {
    String style = readStylesheet();
    String rules =
        "\"use strict\";\nconst RULES = " + FindingTypeDocumentation.readRulesJson() + ";\n";
    String script =
        SCRIPT_RESOURCES.stream()
            .map(name -> ClasspathResources.text("report/" + name))
            .collect(Collectors.joining("\n", rules, ""));
    return ClasspathResources.text("report/page.html")
        .formatted(
            computeCspHash(style),
            computeCspHash(script),
            formAction,
            style,
            JsonReportFormatter.escapeCharacters(json, HTML_UNSAFE_CHARACTERS),
            script);
  }

  /// Returns the `sha256-BASE64` value that allows an inline script or style in a Content Security
  /// Policy.
  private static String computeCspHash(String text) {
    byte[] sha256 = Digest.newSha256().digest(text.getBytes(StandardCharsets.UTF_8));
    return "sha256-" + Base64.getEncoder().encodeToString(sha256);
  }
}
