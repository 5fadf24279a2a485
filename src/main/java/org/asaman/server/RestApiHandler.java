package org.asaman.server;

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
import org.asaman.check.result.DependencyToVerify;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.gate.facts.WheelMatchLevel;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Serves the JSON API that `/openapi.json` describes. Requests that modify data need a bearer
/// token.
record RestApiHandler(WheelVerificationDatabase database, ServerPackageCatalog catalog) {
  private static final int MAX_LIST_ITEMS = 1000;
  private static final int MAX_BODY_BYTES = 10_000;
  private static final int MANUAL_REQUEST_PRIORITY = 20;

  void registerRoutes(HttpRules rules) {
    PackageIndexServer.addGetRoute(
        rules,
        "/openapi.json",
        (_, response) -> sendJson(response, ClasspathResources.text("server/openapi.json")));
    PackageIndexServer.addGetRoute(rules, "/api/state", (_, response) -> sendServerState(response));
    PackageIndexServer.addGetRoute(
        rules,
        "/api/queue",
        (_, response) -> sendJson(response, toJson(database.findPending(MAX_LIST_ITEMS))));
    PackageIndexServer.addGetRoute(rules, "/api/wheels", this::sendWheelList);
    PackageIndexServer.addGetRoute(rules, "/api/wheels/{sha256}", this::sendReport);
    PackageIndexServer.addGetRoute(rules, "/api/wheels/{sha256}/history", this::sendHistory);
    PackageIndexServer.addGetRoute(
        rules,
        "/api/projects",
        (request, response) -> {
          List<String> names =
              database.searchProjectNames(request.query().first("q").orElse(""), MAX_LIST_ITEMS);
          sendJson(response, JsonMapper.shared().writeValueAsString(names));
        });
    PackageIndexServer.addGetRoute(rules, "/api/projects/{name}", this::sendProjectWheels);
    Handler requeue =
        createWheelActionHandler(
            database::requeueIfFinished, "no finished or cancelled wheel has this SHA-256");
    Handler cancel =
        createWheelActionHandler(database::cancel, "no queued or running wheel has this SHA-256");
    rules
        .post("/api/queue", requireToken(this::enqueueRelease))
        .post("/api/wheels/{sha256}/again", requireToken(requeue))
        .delete("/api/queue/{sha256}", requireToken(cancel))
        .any(
            "/api/*",
            (_, response) ->
                sendError(response, Status.NOT_FOUND_404, "unknown API route, see /openapi.json"));
  }

  private void sendServerState(ServerResponse response) {
    ObjectNode state =
        JsonMapper.shared().createObjectNode().put("waiting", database.countPending());
    ObjectNode results = state.putObject("results");
    database.countByResult().forEach((result, count) -> results.put(result.toString(), count));
    ArrayNode days = state.putArray("days");
    database
        .computeDailyTotals(MAX_LIST_ITEMS)
        .forEach(day ->
            days.addObject()
                .put("day", day.date().toString())
                .put("wheels", day.wheelCount())
                .put("matching", day.matchingCount()));
    sendJson(response, state.toString());
  }

  /// Responds with a JSON list of recently verified wheels. A query such as `?result=differs`
  /// filters the list.
  private void sendWheelList(ServerRequest request, ServerResponse response) {
    Optional<String> resultParameter = request.query().first("result").asOptional();
    if (resultParameter.isEmpty()) {
      sendJson(response, toJson(database.findRecentlyFinished(MAX_LIST_ITEMS)));
      return;
    }
    List<WheelMatchLevel> levels = List.of(WheelMatchLevel.values());
    for (WheelMatchLevel level : levels) {
      if (level.toString().equals(resultParameter.get())) {
        sendJson(response, toJson(database.findByResult(level, MAX_LIST_ITEMS)));
        return;
      }
    }
    String message =
        "invalid result '%s', expected one of %s".formatted(resultParameter.get(), levels);
    sendError(response, Status.BAD_REQUEST_400, message);
  }

  private void sendProjectWheels(ServerRequest request, ServerResponse response) {
    List<StoredWheelVerification> projectWheels =
        ProjectName.tryParse(request.path().pathParameters().get("name"))
            .map(name -> database.findByProject(name.value()))
            .orElse(List.of());
    sendIfFound(
        response,
        projectWheels.isEmpty() ? Optional.empty() : Optional.of(toJson(projectWheels)),
        "no wheel of this project has been queued, add a release with POST /api/queue");
  }

  private void sendReport(ServerRequest request, ServerResponse response) {
    sendIfFound(
        response,
        database.findReportJson(request.path().pathParameters().get("sha256")),
        "there is no result for this wheel, check its SHA-256 and GET /api/queue");
  }

  private void sendHistory(ServerRequest request, ServerResponse response) {
    ArrayNode jsonArray = JsonMapper.shared().createArrayNode();
    for (VerificationHistoryStore.ArchivedResult entry :
        database.historyStore().findBySha256(request.path().pathParameters().get("sha256"))) {
      jsonArray
          .addObject()
          .put("rules", entry.rulesVersion())
          .put("result", entry.result().toString())
          .put("summary", entry.summary())
          .put("changed", entry.changedAt().toString())
          .set("report", JsonMapper.shared().readTree(entry.reportJson()));
    }
    sendIfFound(
        response,
        jsonArray.isEmpty() ? Optional.empty() : Optional.of(jsonArray.toString()),
        "there is no earlier result for this wheel");
  }

  private static void sendIfFound(ServerResponse response, Optional<String> json, String message) {
    json.ifPresentOrElse(
        text -> sendJson(response, text), () -> sendError(response, Status.NOT_FOUND_404, message));
  }

  /// Creates an HTTP handler that applies an action, such as cancelling verification, to the wheel
  /// whose SHA-256 is in the URL.
  ///
  /// @param wheelAction takes the SHA-256, and returns true on success
  /// @param notFoundMessage the text of the 404 response if the action returns false
  private static Handler createWheelActionHandler(
      Predicate<String> wheelAction, String notFoundMessage) {
    return (request, response) -> {
      if (wheelAction.test(request.path().pathParameters().get("sha256"))) {
        response.status(Status.NO_CONTENT_204).send();
      } else {
        sendError(response, Status.NOT_FOUND_404, notFoundMessage);
      }
    };
  }

  private void enqueueRelease(ServerRequest request, ServerResponse response) throws IOException {
    Optional<String> requestedRelease = readRequestedRelease(request);
    if (requestedRelease.isEmpty()) {
      sendError(
          response,
          Status.BAD_REQUEST_400,
          "invalid request body, expected {\"release\": \"NAME==VERSION\"}");
      return;
    }
    try {
      Release release = Release.parse(requestedRelease.get());
      List<String> hashes =
          catalog.enqueue(DependencyToVerify.of(release), MANUAL_REQUEST_PRIORITY);
      if (!hashes.isEmpty()) {
        hashes.forEach(database::requeueIfCancelled);
        response.status(Status.ACCEPTED_202);
        sendJson(
            response,
            JsonMapper.shared().createObjectNode().put("sha256", hashes.getFirst()).toString());
        return;
      }
      sendError(
          response,
          Status.NOT_FOUND_404,
          "the index has no file of " + release + " for this server's platform and Python");
    } catch (AsamanException e) {
      if (!(e.problem() instanceof Problem.NotFound)) {
        throw e;
      }
      sendError(response, Status.NOT_FOUND_404, ProblemFormatter.oneLine(e.problem()));
    } catch (IllegalArgumentException e) {
      sendError(response, Status.NOT_FOUND_404, String.valueOf(e.getMessage()));
    }
  }

  private static Optional<String> readRequestedRelease(ServerRequest request) throws IOException {
    try {
      JsonNode body =
          JsonMapper.shared().readTree(request.content().inputStream().readNBytes(MAX_BODY_BYTES));
      return body.path("release").stringValueOpt();
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  /// Wraps a handler so that requests without a valid bearer token get 401 Unauthorized.
  private Handler requireToken(Handler handler) {
    return (request, response) -> {
      String authorization = request.headers().first(HeaderNames.AUTHORIZATION).orElse("");
      if (authorization.startsWith("Bearer ")
          && database.hasTokenHash(Digest.ofUtf8(authorization.substring(7)).hash())) {
        handler.handle(request, response);
      } else {
        response.header(HeaderNames.WWW_AUTHENTICATE, "Bearer");
        sendError(
            response,
            Status.UNAUTHORIZED_401,
            "missing or invalid bearer token, create one with `asaman serve --new-token`");
      }
    };
  }

  private static void sendError(ServerResponse response, Status status, String message) {
    response.status(status);
    sendJson(response, JsonMapper.shared().createObjectNode().put("error", message).toString());
  }

  private static void sendJson(ServerResponse response, String json) {
    response.header(HeaderNames.CONTENT_TYPE, "application/json");
    response.header(HeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff");
    response.send(json);
  }

  private static String toJson(List<StoredWheelVerification> wheels) {
    ArrayNode jsonArray = JsonMapper.shared().createArrayNode();
    for (StoredWheelVerification wheel : wheels) {
      ObjectNode wheelJson = jsonArray.addObject();
      wheelJson.put("sha256", wheel.sha256());
      wheelJson.put("project", wheel.project());
      wheelJson.put("version", wheel.version());
      wheelJson.put("filename", wheel.filename());
      wheelJson.put("state", wheel.state().toString());
      wheel.result().ifPresent(result -> wheelJson.put("result", result.toString()));
      wheelJson.put("summary", wheel.summary());
      wheel
          .repositoryResult()
          .ifPresent(repositoryResult ->
              wheelJson.put("repository", repositoryResult.status().toString()));
      wheelJson.put("changed", wheel.changedAt().toString());
    }
    return jsonArray.toString();
  }
}
