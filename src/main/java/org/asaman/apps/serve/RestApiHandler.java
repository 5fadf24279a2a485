package org.asaman.apps.serve;

import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.HttpRules;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.WheelMatchLevel;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The same as the pages, for programs, as `/openapi.json` describes it. Who changes something
/// needs a token.
record RestApiHandler(WheelVerificationDatabase wheels, ServerPackageCatalog catalogue) {
  private static final int MOST = 1000;
  private static final int LARGEST = 10_000;
  private static final int ASKED_BY_HAND = 20;

  void routes(HttpRules rules) {
    PackageIndexServer.get(
        rules,
        "/openapi.json",
        (_, answer) -> send(answer, ClasspathResources.text("apps/serve/openapi.json")));
    PackageIndexServer.get(rules, "/api/state", (_, answer) -> state(answer));
    PackageIndexServer.get(
        rules, "/api/queue", (_, answer) -> send(answer, json(wheels.queue(MOST))));
    PackageIndexServer.get(rules, "/api/wheels", this::list);
    PackageIndexServer.get(rules, "/api/wheels/{sha256}", this::report);
    PackageIndexServer.get(rules, "/api/wheels/{sha256}/history", this::history);
    PackageIndexServer.get(
        rules,
        "/api/projects",
        (request, answer) -> {
          List<String> names = wheels.projects(request.query().first("q").orElse(""), MOST);
          send(answer, JsonMapper.shared().writeValueAsString(names));
        });
    PackageIndexServer.get(rules, "/api/projects/{name}", this::project);
    rules
        .post("/api/queue", allowed(this::add))
        .post("/api/wheels/{sha256}/again", allowed(changing(wheels::again)))
        .delete("/api/queue/{sha256}", allowed(changing(wheels::cancel)))
        .any(
            "/api/*",
            (_, answer) -> refuse(answer, Status.NOT_FOUND_404, "the API has no such route"));
  }

  private void state(ServerResponse answer) {
    ObjectNode state = JsonMapper.shared().createObjectNode().put("waiting", wheels.waiting());
    ObjectNode results = state.putObject("results");
    wheels.results().forEach((result, count) -> results.put(result.toString(), count));
    ArrayNode days = state.putArray("days");
    wheels
        .days(MOST)
        .forEach(day ->
            days.addObject()
                .put("day", day.day().toString())
                .put("wheels", day.wheels())
                .put("matching", day.matching()));
    send(answer, state.toString());
  }

  /// The latest results, or only those of one kind.
  private void list(ServerRequest request, ServerResponse answer) {
    Optional<String> word = request.query().first("result").asOptional();
    Optional<WheelMatchLevel> result =
        List.of(WheelMatchLevel.values()).stream()
            .filter(one -> word.equals(Optional.of(one.toString())))
            .findFirst();
    if (result.isEmpty() && word.isPresent()) {
      refuse(answer, Status.BAD_REQUEST_400, "'" + word.get() + "' is no result");
    } else {
      send(
          answer,
          json(result.map(one -> wheels.with(one, MOST)).orElseGet(() -> wheels.latest(MOST))));
    }
  }

  private void project(ServerRequest request, ServerResponse answer) {
    List<WheelVerificationRow> known =
        ProjectName.tryParse(request.path().pathParameters().get("name"))
            .map(name -> wheels.of(name.value()))
            .orElse(List.of());
    if (known.isEmpty()) {
      refuse(answer, Status.NOT_FOUND_404, "no wheel of such a project is known");
    } else {
      send(answer, json(known));
    }
  }

  private void report(ServerRequest request, ServerResponse answer) {
    Optional<String> report = wheels.report(request.path().pathParameters().get("sha256"));
    if (report.isPresent()) {
      send(answer, report.get());
    } else {
      refuse(answer, Status.NOT_FOUND_404, "there is no result for this wheel");
    }
  }

  private void history(ServerRequest request, ServerResponse answer) {
    ArrayNode all = JsonMapper.shared().createArrayNode();
    for (VerificationHistoryStore.Entry entry :
        wheels.history().of(request.path().pathParameters().get("sha256"))) {
      all.addObject()
          .put("rules", entry.rules())
          .put("result", entry.result().toString())
          .put("summary", entry.summary())
          .put("changed", entry.changed().toString())
          .set("report", JsonMapper.shared().readTree(entry.report()));
    }
    if (all.isEmpty()) {
      refuse(answer, Status.NOT_FOUND_404, "there is no earlier result for this wheel");
    } else {
      send(answer, all.toString());
    }
  }

  /// @param change takes the hash of a wheel, and says whether it found that wheel
  private static Handler changing(Predicate<String> change) {
    return (request, answer) -> {
      if (change.test(request.path().pathParameters().get("sha256"))) {
        answer.status(Status.NO_CONTENT_204).send();
      } else {
        refuse(answer, Status.NOT_FOUND_404, "there is no such wheel in this state");
      }
    };
  }

  private void add(ServerRequest request, ServerResponse answer) throws IOException {
    Optional<String> wanted = wanted(request);
    if (wanted.isEmpty()) {
      refuse(answer, Status.BAD_REQUEST_400, "write {\"release\": \"NAME==VERSION\"}");
      return;
    }
    try {
      Release release = Release.parse(wanted.get());
      List<String> hashes = catalogue.ask(DependencyToVerify.of(release), ASKED_BY_HAND);
      if (!hashes.isEmpty()) {
        hashes.forEach(wheels::resume);
        answer.status(Status.ACCEPTED_202);
        send(
            answer,
            JsonMapper.shared().createObjectNode().put("sha256", hashes.getFirst()).toString());
        return;
      }
      refuse(answer, Status.NOT_FOUND_404, "the index has no file of " + release);
    } catch (AsamanException e) {
      if (!(e.problem() instanceof Problem.NotFound)) {
        throw e;
      }
      refuse(answer, Status.NOT_FOUND_404, ProblemFormatter.oneLine(e.problem()));
    } catch (IllegalArgumentException e) {
      refuse(answer, Status.NOT_FOUND_404, String.valueOf(e.getMessage()));
    }
  }

  private static Optional<String> wanted(ServerRequest request) throws IOException {
    try {
      JsonNode body =
          JsonMapper.shared().readTree(request.content().inputStream().readNBytes(LARGEST));
      return body.path("release").stringValueOpt();
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  /// Only for who has the token.
  private Handler allowed(Handler handler) {
    return (request, answer) -> {
      String login = request.headers().first(HeaderNames.AUTHORIZATION).orElse("");
      if (login.startsWith("Bearer ")
          && wheels.knowsToken(Digest.ofUtf8(login.substring(7)).hash())) {
        handler.handle(request, answer);
      } else {
        answer.header(HeaderNames.WWW_AUTHENTICATE, "Bearer");
        refuse(
            answer,
            Status.UNAUTHORIZED_401,
            "this needs the token that asaman serve --new-token prints");
      }
    };
  }

  private static void refuse(ServerResponse answer, Status status, String why) {
    answer.status(status);
    send(answer, JsonMapper.shared().createObjectNode().put("error", why).toString());
  }

  private static void send(ServerResponse answer, String json) {
    answer.header(HeaderNames.CONTENT_TYPE, "application/json");
    answer.header(HeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff");
    answer.send(json);
  }

  private static String json(List<WheelVerificationRow> wheels) {
    ArrayNode all = JsonMapper.shared().createArrayNode();
    for (WheelVerificationRow wheel : wheels) {
      ObjectNode one = all.addObject();
      one.put("sha256", wheel.sha256());
      one.put("project", wheel.project());
      one.put("version", wheel.version());
      one.put("filename", wheel.filename());
      one.put("state", wheel.state().toString());
      wheel.result().ifPresent(result -> one.put("result", result.toString()));
      one.put("summary", wheel.summary());
      wheel.repository().ifPresent(outcome -> one.put("repository", outcome.status().toString()));
      one.put("changed", wheel.changed().toString());
    }
    return all.toString();
  }
}
