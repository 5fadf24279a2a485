package org.asaman.apps.report;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.proof.evidence.SharedHtmlStylesheet;

/// One HTML file that needs nothing else: it holds a report's JSON, and `page.js` shows it.
public final class HtmlReportFormatter {
  /// The characters of JSON that could end the element around it, or depend on an encoding.
  private static final Pattern HTML_UNSAFE_CHARACTERS = Pattern.compile("[^\\x00-~]|[<>&]");

  /// The parts of the script. Each builds on those before it.
  private static final List<String> SCRIPT_RESOURCES =
      List.of("words.js", "elements.js", "stress.js", "verify.js", "page.js");

  private HtmlReportFormatter() {}

  /// The page that shows a report.
  ///
  /// @param json what `--json` writes: verdicts, a comparison or reproductions
  public static String render(String json) {
    return renderPage(json, "none");
  }

  /// The same page on a server, whose header has a search form.
  public static String renderForServer(String json) {
    return renderPage(json, "self");
  }

  public static String readStylesheet() {
    return SharedHtmlStylesheet.loadCss() + ClasspathResources.text("apps/report/page.css");
  }

  private static String renderPage(String json, String formAction) {
    String style = readStylesheet();
    String script =
        SCRIPT_RESOURCES.stream()
            .map(name -> ClasspathResources.text("apps/report/" + name))
            .collect(
                Collectors.joining(
                    "\n",
                    "\"use strict\";\nconst RULES = "
                        + FindingTypeDocumentation.readRulesJson()
                        + ";\n",
                    ""));
    return ClasspathResources.text("apps/report/page.html")
        .formatted(
            computeCspHash(style),
            computeCspHash(script),
            formAction,
            style,
            JsonReportFormatter.escapeCharacters(json, HTML_UNSAFE_CHARACTERS),
            script);
  }

  /// As a content security policy names an inline text.
  private static String computeCspHash(String text) {
    byte[] sha256 = Digest.newSha256().digest(text.getBytes(StandardCharsets.UTF_8));
    return "sha256-" + Base64.getEncoder().encodeToString(sha256);
  }
}
