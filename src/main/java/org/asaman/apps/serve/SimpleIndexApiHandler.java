package org.asaman.apps.serve;

import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.requirements.ProjectName;

/// The simple repository API, as pip, uv and poetry know it.
record SimpleIndexApiHandler(
    ServerPackageCatalog catalogue,
    UnverifiedWheelServingPolicy policy,
    WheelVerificationDatabase wheels) {
  private static final int MOST_PROJECTS = 100_000;

  /// Clients may call this server by any name.
  private static final int MOST_FORMS = 8;

  /// The projects that are known here: the index behind may have more.
  void projects(ServerRequest request, ServerResponse answer) {
    String type = type(request);
    send(
        SimpleIndexResponseBody.ofAll(wheels.projects("", MOST_PROJECTS), type),
        type,
        request,
        answer);
  }

  void project(ServerRequest request, ServerResponse answer) {
    String text = request.path().pathParameters().get("name");
    Optional<ProjectName> name = ProjectName.tryParse(text);
    if (name.isPresent()
        && !(text.equals(name.get().value()) && request.path().rawPath().endsWith("/"))) {
      HttpResponseSender.redirect(
          answer, Status.MOVED_PERMANENTLY_301, "/simple/" + name.get() + "/");
      return;
    }
    Optional<ServerPackageCatalog.Offer> offer = name.flatMap(catalogue::of);
    if (offer.isEmpty()) {
      HttpResponseSender.refuse(answer, Status.NOT_FOUND_404, "the index has no such project");
      return;
    }
    String type = type(request);
    ServerBaseUrl site = ServerBaseUrl.of(request);
    Map<String, SimpleIndexResponseBody> pages = offer.get().pages();
    String form = policy == UnverifiedWheelServingPolicy.AVOID ? type + site.address() : type;
    Function<String, SimpleIndexResponseBody> make =
        _ ->
            policy == UnverifiedWheelServingPolicy.AVOID
                ? page(offer.get(), type, site)
                : SimpleIndexResponseBody.of(offer.get().project(), Map.of(), type);
    boolean kept = pages.size() < MOST_FORMS || pages.containsKey(form);
    send(kept ? pages.computeIfAbsent(form, make) : make.apply(form), type, request, answer);
  }

  /// A page on which files are yanked that are not proven.
  private static SimpleIndexResponseBody page(
      ServerPackageCatalog.Offer offer, String type, ServerBaseUrl site) {
    Map<DistributionFile, String> yanked = new HashMap<>();
    String more = site.more(offer.project().name());
    offer.objections().forEach((file, why) -> yanked.put(file, why + more));
    return SimpleIndexResponseBody.of(offer.project(), yanked, type);
  }

  private static String type(ServerRequest request) {
    return SimpleIndexResponseBody.type(
        request.headers().contains(HeaderNames.ACCEPT)
            ? String.join(",", request.headers().get(HeaderNames.ACCEPT).allValues())
            : "");
  }

  private static void send(
      SimpleIndexResponseBody page, String type, ServerRequest request, ServerResponse answer) {
    answer.header(HeaderNames.VARY, "Accept, Accept-Encoding");
    if (HttpResponseSender.isKnown(request, answer, page.tag())) {
      return;
    }
    answer.header(HeaderNames.CONTENT_TYPE, type);
    if (request.headers().first(HeaderNames.ACCEPT_ENCODING).orElse("").contains("gzip")) {
      answer.header(HeaderNames.CONTENT_ENCODING, "gzip");
      answer.send(page.packed());
    } else {
      answer.send(page.plain());
    }
  }
}
