package org.asaman.apps.serve;

import gg.jte.html.HtmlInterceptor;
import gg.jte.html.HtmlTemplateOutput;
import gg.jte.html.OwaspHtmlTemplateOutput;
import gg.jte.output.StringOutput;
import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.http.HttpRules;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.apps.report.HtmlReportFormatter;
import org.asaman.apps.report.VerificationJsonFormatter;
import org.asaman.apps.report.VerificationReport;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.evidence.AttestationFolder;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.verify.WheelVerificationResultJson;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// What people look at: the state of wheels and projects.
///
/// @param program its name and version, for reports
record StatusPageHandler(
    WheelVerificationDatabase wheels,
    UnverifiedDistributionFinder unproven,
    UnverifiedWheelServingPolicy policy,
    String program,
    PackageIndexServer.Folder evidence,
    PackageIndexServer.Folder logs,
    ServerEventLogger log) {
  private static final int MOST = 200;
  private static final int LATEST = 20;
  private static final int DAYS = 60;
  private static final String SAFE =
      "default-src 'none'; style-src 'self' 'unsafe-inline'; script-src 'self'; img-src 'self';"
          + " connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

  /// Nobody changes elements while they are written.
  @SuppressWarnings("NullAway") // generated code takes it so
  private static final HtmlInterceptor PLAIN = null;

  /// How a report names the log of a build that failed.
  private static final Pattern LOG = Pattern.compile("/logs/([\\w.+-]+\\.log)");

  void routes(HttpRules rules) {
    PackageIndexServer.get(rules, "/", this::overview);
    PackageIndexServer.get(
        rules,
        "/queue",
        (_, answer) ->
            page(
                answer,
                out -> JtequeueGenerated.render(out, PLAIN, wheels.queue(MOST), wheels.waiting())));
    PackageIndexServer.get(rules, "/search", this::search);
    PackageIndexServer.get(rules, "/project/{name}", this::project);
    PackageIndexServer.get(rules, "/wheel/{sha256}", this::wheel);
    PackageIndexServer.get(rules, "/badge/{name}", this::badge);
    PackageIndexServer.get(rules, "/feed.atom", this::feed);
    PackageIndexServer.get(rules, "/metrics", (_, answer) -> metrics(answer));
    PackageIndexServer.get(
        rules,
        "/style.css",
        (_, answer) ->
            HttpResponseSender.send(
                answer,
                "text/css",
                HtmlReportFormatter.style() + ClasspathResources.text("apps/serve/serve.css")));
    PackageIndexServer.get(
        rules,
        "/live.js",
        (_, answer) ->
            HttpResponseSender.send(
                answer, "text/javascript", ClasspathResources.text("apps/serve/live.js")));
  }

  private static void page(ServerResponse answer, Consumer<HtmlTemplateOutput> template) {
    StringOutput text = new StringOutput();
    template.accept(new OwaspHtmlTemplateOutput(text));
    answer.header(HeaderNames.create("Content-Security-Policy"), SAFE);
    HttpResponseSender.send(answer, "text/html", text.toString());
  }

  static void notice(ServerResponse answer, Status status, String title, String text) {
    answer.status(status);
    page(answer, out -> JtenoticeGenerated.render(out, PLAIN, title, text));
  }

  private void overview(ServerRequest request, ServerResponse answer) {
    ServerHomePageModel installed = overview(ServerBaseUrl.of(request), wheels.requested());
    ServerHomePageModel newer = overview(ServerBaseUrl.of(request), wheels.verifiedInAdvance());
    page(answer, out -> JtehomeGenerated.render(out, PLAIN, installed, newer));
  }

  private ServerHomePageModel overview(ServerBaseUrl site, ServerWheelResultQueries group) {
    List<WheelVerificationRow> alarms =
        group.withoutMatch().stream().filter(this::needsALook).toList();
    return new ServerHomePageModel(
        site.index(),
        group.results(),
        wheels.waiting(),
        wheels.days(DAYS),
        alarms,
        group.latest(LATEST).stream().filter(wheel -> !needsALook(wheel)).toList(),
        policy);
  }

  /// A server that only warns does not flag a wheel just because it could not rebuild it.
  private boolean needsALook(WheelVerificationRow wheel) {
    return wheel
        .verified()
        .filter(result -> unproven.policy().decide(result).fails())
        .filter(result ->
            result.result() != WheelMatchLevel.UNKNOWN
                || wheel.unexplained()
                || wheel.unverified().isPresent()
                || policy != UnverifiedWheelServingPolicy.WARN)
        .isPresent();
  }

  private void search(ServerRequest request, ServerResponse answer) {
    String part = ProjectName.normalize(request.query().first("q").orElse("").strip());
    List<String> found = wheels.projects(part, MOST);
    if (found.size() == 1 || found.contains(part)) {
      HttpResponseSender.redirect(
          answer,
          Status.SEE_OTHER_303,
          "/project/" + (found.size() == 1 ? found.getFirst() : part));
      return;
    }
    page(answer, out -> JtesearchGenerated.render(out, PLAIN, part, found));
  }

  private void project(ServerRequest request, ServerResponse answer) {
    String name = ProjectName.normalize(request.path().pathParameters().get("name"));
    List<WheelVerificationRow> known = wheels.of(name);
    if (known.isEmpty()) {
      notice(answer, Status.NOT_FOUND_404, name, "Nobody asked for a wheel of it yet.");
    } else {
      page(
          answer,
          out -> JteprojectGenerated.render(out, PLAIN, ProjectVerificationStatus.of(name, known)));
    }
  }

  /// All that was found out about a wheel, as `asaman verify --html` writes it.
  private void wheel(ServerRequest request, ServerResponse answer) {
    Optional<String> report = wheels.report(request.path().pathParameters().get("sha256"));
    if (report.isEmpty()) {
      notice(answer, Status.NOT_FOUND_404, "No result", "This wheel is not verified yet.");
      return;
    }
    WheelVerificationResult wheel = WheelVerificationResultJson.read(report.get());
    ObjectNode document =
        (ObjectNode)
            JsonMapper.shared()
                .readTree(
                    VerificationJsonFormatter.of(
                        program,
                        VerificationReport.of(
                            unproven.policy().decide(List.of(wheel), VerificationCoverage.NONE))));
    ObjectNode site = document.putObject("site");
    site.put("project", "/project/" + wheel.artifact().project());
    String filename = wheel.artifact().filename();
    if (!filename.isEmpty() && evidence.has(AttestationFolder.folder(WheelName.parse(filename)))) {
      site.put(
          "evidence", "/evidence/" + AttestationFolder.folder(WheelName.parse(filename)) + "/");
    }

    Matcher log = LOG.matcher(report.get());
    if (log.find() && logs.has(log.group(1))) {
      site.put("log", "/logs/" + log.group(1));
    }
    HttpResponseSender.send(answer, "text/html", HtmlReportFormatter.served(document.toString()));
  }

  /// The wheels that need a look.
  private void feed(ServerRequest request, ServerResponse answer) {
    String site = ServerBaseUrl.of(request).address() + "/";
    List<WheelVerificationRow> bad = wheels.with(WheelMatchLevel.DIFFERS, LATEST);
    String entries =
        bad.stream()
            .map(wheel ->
                """
                <entry><id>%1$swheel/%2$s</id><title>%3$s %4$s differs</title><updated>%5$s</updated>
                <link href="%1$swheel/%2$s"/><summary>%6$s</summary></entry>
                """
                    .formatted(
                        site,
                        wheel.sha256(),
                        wheel.project(),
                        SimpleIndexResponseBody.escaped(wheel.version()),
                        wheel.changed(),
                        SimpleIndexResponseBody.escaped(wheel.summary())))
            .collect(Collectors.joining());
    HttpResponseSender.send(
        answer,
        "application/atom+xml",
        """
        <?xml version="1.0" encoding="utf-8"?>
        <feed xmlns="http://www.w3.org/2005/Atom"><id>%1$s</id><title>Wheels that differ from their source</title>
        <updated>%2$s</updated><author><name>asaman</name></author>
        %3$s</feed>
        """
            .formatted(
                site,
                bad.stream().map(WheelVerificationRow::changed).findFirst().orElse(Instant.EPOCH),
                entries));
  }

  /// For Prometheus.
  private void metrics(ServerResponse answer) {
    StringBuilder text = new StringBuilder("# TYPE asaman_wheels gauge\n");
    wheels
        .results()
        .forEach((result, count) ->
            text.append("asaman_wheels{result=\"%s\"} %d\n".formatted(result, count)));
    text.append("# TYPE asaman_queue gauge\nasaman_queue ").append(wheels.waiting()).append("\n");
    text.append("# TYPE asaman_requests_total counter\n");
    log.answers()
        .forEach((status, count) ->
            text.append(
                "asaman_requests_total{status=\"%d\"} %d\n".formatted(status, count.get())));
    HttpResponseSender.send(answer, "text/plain; version=0.0.4", text.toString());
  }

  private void badge(ServerRequest request, ServerResponse answer) {
    String name =
        ProjectName.normalize(
            request.path().pathParameters().get("name").replaceFirst("\\.svg$", ""));
    ProjectVerificationStatus state = ProjectVerificationStatus.of(name, wheels.of(name));
    String sentence = state.sentence();
    String colour = state.isGood() ? "#14705a" : "#5a645f";
    int width = 12 + 6 * sentence.length();
    HttpResponseSender.send(
        answer,
        "image/svg+xml",
        """
        <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="20" role="img" aria-label="%2$s">
        <rect width="%1$d" height="20" rx="3" fill="%3$s"/>
        <text x="6" y="14" textLength="%4$d" fill="#fff" font-family="Verdana,sans-serif" font-size="11">%2$s</text>
        </svg>
        """
            .formatted(width, sentence.replaceAll("[<>&\"]", ""), colour, width - 12));
  }
}
