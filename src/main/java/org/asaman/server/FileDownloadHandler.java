package org.asaman.server;

import io.helidon.http.HeaderNames;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;

/// Serves downloads of wheels, sdists and wheel metadata. A file that `policy` refuses gets HTTP
/// 403.
record FileDownloadHandler(
    ServerPackageCatalog catalog,
    UnverifiedWheelServingPolicy policy,
    FirstDownloadCheck firstCheck,
    PackageIndexClient index,
    DiskCacheStore store,
    WheelVerificationDatabase database,
    ServerEventLogger eventLogger,
    Map<Digest, Path> hashCheckedFiles) {
  private static final String METADATA_SUFFIX = ".metadata";
  private static final int MAX_METADATA_BYTES = 16 << 20;
  private static final int DOWNLOAD_QUEUE_PRIORITY = 5;
  private static final int MAX_REASON_PHRASE_CHARS = 300;

  void handleDownload(ServerRequest request, ServerResponse response) throws IOException {
    Optional<ServerPackageCatalog.ProjectListing> listing =
        ProjectName.tryParse(request.path().pathParameters().get("name"))
            .flatMap(catalog::findProject);
    String requestedFileName = request.path().pathParameters().get("file");
    Optional<DistributionFile> file =
        listing.flatMap(projectListing -> findFile(projectListing, requestedFileName));
    if (file.isPresent()) {
      sendDistribution(listing.orElseThrow(), file.get(), request, response);
      return;
    }
    Optional<byte[]> metadata =
        Optional.of(requestedFileName)
            .filter(name -> name.endsWith(METADATA_SUFFIX))
            .map(name -> name.substring(0, name.length() - METADATA_SUFFIX.length()))
            .flatMap(name -> listing.flatMap(projectListing -> findFile(projectListing, name)))
            .flatMap(wheel -> index.fetchMetadata(wheel, MAX_METADATA_BYTES));
    if (metadata.isPresent()) {
      response.header(HeaderNames.CONTENT_TYPE, HttpResponseSender.OCTET_STREAM_TYPE);
      response.send(metadata.get());
    } else {
      HttpResponseSender.sendError(
          response,
          Status.NOT_FOUND_404,
          "file not found in the index, check the project and file name");
    }
  }

  private static Optional<DistributionFile> findFile(
      ServerPackageCatalog.ProjectListing listing, String name) {
    return listing.project().files().stream()
        .filter(file -> file.filename().equals(name))
        .findFirst();
  }

  private void sendDistribution(
      ServerPackageCatalog.ProjectListing listing,
      DistributionFile file,
      ServerRequest request,
      ServerResponse response)
      throws IOException {
    catalog.prioritizeDownloadedFile(listing, file, DOWNLOAD_QUEUE_PRIORITY);
    ProjectName project = listing.project().name();
    UnverifiedWheelAndSdistFinder.Failure failure = listing.failures().get(file);
    Optional<String> refusal =
        Optional.ofNullable(failure)
            .filter(found -> policy.refuses(file, found))
            .map(UnverifiedWheelAndSdistFinder.Failure::reason);
    Optional<Digest> checked = Optional.empty();
    Optional<WheelName> wheel = WheelName.tryParse(file.filename());
    if (refusal.isEmpty()
        && failure != null
        && policy.checksFirst(failure)
        && wheel.isPresent()
        && !file.url().equals(WheelVerificationDatabase.LocallyBuiltWheel.PLACEHOLDER_URL)) {
      // The client gets exactly the bytes that were checked.
      checked = Optional.of(index.downloadPinned(project, file, store));
      store.indexBySha256(checked.get());
      refusal = firstCheck.findDifference(wheel.get(), checked.get().hash());
    }
    if (refusal.isPresent()) {
      String reason = refusal.get() + ServerBaseUrl.of(request).formatProjectLinkSuffix(project);
      response.status(
          Status.create(Status.FORBIDDEN_403.code(), toReasonPhrase("asaman: " + reason)));
      HttpResponseSender.sendText(response, "text/plain", reason + "\n");
      return;
    }
    if (failure != null && file.isWheel()) {
      eventLogger.logUnverifiedDownload(file.filename(), failure.reason());
    }
    String sha256 = file.sha256().orElse("");
    if (!sha256.isEmpty()
        && HttpResponseSender.sendNotModifiedIfCached(request, response, "\"" + sha256 + "\"")) {
      return;
    }
    response.header(HeaderNames.CONTENT_TYPE, HttpResponseSender.OCTET_STREAM_TYPE);
    Optional<Digest> cachedDigest =
        checked.or(() -> sha256.isEmpty() ? Optional.empty() : store.findBySha256(sha256));
    if (cachedDigest.isEmpty()
        && file.url().equals(WheelVerificationDatabase.LocallyBuiltWheel.PLACEHOLDER_URL)) {
      cachedDigest = database.findBuiltWheelContent(sha256).map(store::put);
      cachedDigest.ifPresent(store::indexBySha256);
    }
    if (cachedDigest.isEmpty() && policy == UnverifiedWheelServingPolicy.STRICT) {
      // Under the strict policy, download the whole file and check its hash before sending any
      // bytes.
      cachedDigest = Optional.of(index.downloadPinned(project, file, store));
    }
    if (cachedDigest.isPresent()) {
      // Check each file's hash only once, so that range requests do not hash the whole file again.
      HttpResponseSender.sendFile(
          hashCheckedFiles.computeIfAbsent(cachedDigest.get(), store::verifiedPath),
          request,
          response);
    } else if (request.prologue().method().equals(Method.HEAD)) {
      file.size().ifPresent(response::contentLength);
      response.send();
    } else {
      index.streamAndCache(
          file,
          () -> {
            file.size().ifPresent(response::contentLength);
            return response.outputStream();
          },
          store);
    }
  }

  /// Converts `text` to an HTTP reason phrase: printable ASCII only, and limited in length.
  private static String toReasonPhrase(String text) {
    String asciiText = text.replaceAll("[^ -~]+", " ");
    return asciiText.substring(0, Math.min(asciiText.length(), MAX_REASON_PHRASE_CHARS));
  }
}
