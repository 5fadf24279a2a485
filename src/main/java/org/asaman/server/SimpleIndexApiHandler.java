package org.asaman.server;

import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.index.DistributionFile;

/// Serves the simple repository API (PEP 503 and PEP 691) for installers such as pip, uv and
/// Poetry.
record SimpleIndexApiHandler(
    ServerPackageCatalog catalog,
    UnverifiedWheelServingPolicy policy,
    WheelVerificationDatabase database) {
  private static final int MAX_LISTED_PROJECTS = 100_000;

  /// The maximum number of cached responses per project. The limit keeps a malicious client from
  /// exhausting the server's memory.
  private static final int MAX_CACHED_PAGES_PER_PROJECT = 8;

  /// Sends the `/simple/` page, which lists the projects in the server's database. The upstream
  /// index may have more.
  void sendProjectList(ServerRequest request, ServerResponse response) {
    String contentType = negotiateContentType(request);
    send(
        SimpleIndexResponseBody.renderProjectList(
            database.searchProjectNames("", MAX_LISTED_PROJECTS), contentType),
        contentType,
        request,
        response);
  }

  void sendProjectPage(ServerRequest request, ServerResponse response) {
    String requestedName = request.path().pathParameters().get("name");
    Optional<ProjectName> name = ProjectName.tryParse(requestedName);
    if (name.isPresent()
        && !(requestedName.equals(name.get().value()) && request.path().rawPath().endsWith("/"))) {
      HttpResponseSender.redirect(
          response, Status.MOVED_PERMANENTLY_301, "/simple/" + name.get() + "/");
      return;
    }
    Optional<ServerPackageCatalog.ProjectListing> listing = name.flatMap(catalog::findProject);
    if (listing.isEmpty()) {
      HttpResponseSender.sendError(
          response, Status.NOT_FOUND_404, "the index has no such project, check its name");
      return;
    }
    String contentType = negotiateContentType(request);
    ServerBaseUrl baseUrl = ServerBaseUrl.of(request);
    Map<String, SimpleIndexResponseBody> responseCache = listing.get().responseCache();
    String cacheKey =
        policy == UnverifiedWheelServingPolicy.AVOID ? contentType + baseUrl.url() : contentType;
    Function<String, SimpleIndexResponseBody> renderer =
        _ -> render(listing.get(), contentType, baseUrl);
    // The cache key may contain the `Host` header, which a client can vary without end.
    boolean isCacheable =
        responseCache.size() < MAX_CACHED_PAGES_PER_PROJECT || responseCache.containsKey(cacheKey);
    send(
        isCacheable ? responseCache.computeIfAbsent(cacheKey, renderer) : renderer.apply(cacheKey),
        contentType,
        request,
        response);
  }

  /// Renders a project page. The policy `avoid` marks every unverified file as yanked.
  private SimpleIndexResponseBody render(
      ServerPackageCatalog.ProjectListing listing, String contentType, ServerBaseUrl baseUrl) {
    Map<DistributionFile, String> yankReasons = new HashMap<>();
    if (policy == UnverifiedWheelServingPolicy.AVOID) {
      String link = baseUrl.formatProjectLinkSuffix(listing.project().name());
      listing.failures().forEach((file, failure) -> yankReasons.put(file, failure.reason() + link));
    }
    return SimpleIndexResponseBody.renderProjectPage(listing.project(), yankReasons, contentType);
  }

  private static String negotiateContentType(ServerRequest request) {
    return SimpleIndexResponseBody.negotiateContentType(
        request.headers().contains(HeaderNames.ACCEPT)
            ? String.join(",", request.headers().get(HeaderNames.ACCEPT).allValues())
            : "");
  }

  private static void send(
      SimpleIndexResponseBody page,
      String contentType,
      ServerRequest request,
      ServerResponse response) {
    response.header(HeaderNames.VARY, "Accept, Accept-Encoding");
    if (HttpResponseSender.sendNotModifiedIfCached(request, response, page.etag())) {
      return;
    }
    response.header(HeaderNames.CONTENT_TYPE, contentType);
    if (request.headers().first(HeaderNames.ACCEPT_ENCODING).orElse("").contains("gzip")) {
      response.header(HeaderNames.CONTENT_ENCODING, "gzip");
      response.send(page.gzippedBody());
    } else {
      response.send(page.decompress());
    }
  }
}
