package org.asaman.apps.serve;

import io.helidon.http.HeaderNames;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;

/// Hands out files of the index, as far as the policy allows it.
///
/// @param checked files of the store whose bytes were looked at: once is enough for many parts
record FileDownloadHandler(
    ServerPackageCatalog catalogue,
    UnverifiedWheelServingPolicy policy,
    PackageIndexClient index,
    DiskCacheStore store,
    WheelVerificationDatabase wheels,
    ServerEventLogger log,
    Map<Digest, Path> checked) {
  private static final String METADATA = ".metadata";
  private static final int LARGEST_METADATA = 16 << 20;
  private static final int ASKED_BY_A_DOWNLOAD = 5;
  private static final int LONGEST_PHRASE = 300;

  void send(ServerRequest request, ServerResponse answer) throws IOException {
    Optional<ServerPackageCatalog.Offer> offer =
        ProjectName.tryParse(request.path().pathParameters().get("name")).flatMap(catalogue::of);
    String wanted = request.path().pathParameters().get("file");
    Optional<DistributionFile> file = offer.flatMap(found -> file(found, wanted));
    if (file.isPresent()) {
      send(offer.orElseThrow(), file.get(), request, answer);
      return;
    }
    Optional<byte[]> metadata =
        Optional.of(wanted)
            .filter(name -> name.endsWith(METADATA))
            .map(name -> name.substring(0, name.length() - METADATA.length()))
            .flatMap(name -> offer.flatMap(found -> file(found, name)))
            .flatMap(this::metadata);
    if (metadata.isPresent()) {
      answer.header(HeaderNames.CONTENT_TYPE, HttpResponseSender.BYTES);
      answer.send(metadata.get());
    } else {
      HttpResponseSender.refuse(answer, Status.NOT_FOUND_404, "there is no such file");
    }
  }

  private static Optional<DistributionFile> file(ServerPackageCatalog.Offer offer, String name) {
    return offer.project().files().stream().filter(one -> one.filename().equals(name)).findFirst();
  }

  /// What a wheel needs, if the index has it, with the hash that it states.
  private Optional<byte[]> metadata(DistributionFile file) {
    return file.metadataHash()
        .flatMap(hash ->
            index
                .fetchBytes(URI.create(file.url() + METADATA), LARGEST_METADATA)
                .filter(content -> Hash.sha256(Digest.of(content).hash()).equals(hash)));
  }

  private void send(
      ServerPackageCatalog.Offer offer,
      DistributionFile file,
      ServerRequest request,
      ServerResponse answer)
      throws IOException {
    catalogue.wanted(offer, file, ASKED_BY_A_DOWNLOAD);
    ProjectName project = offer.project().name();
    String why = offer.objections().getOrDefault(file, "");
    if (file.isWheel() && !why.isEmpty()) {
      if (policy == UnverifiedWheelServingPolicy.STRICT) {
        String reason = why + ServerBaseUrl.of(request).more(project);
        answer.status(Status.create(Status.FORBIDDEN_403.code(), phrase("asaman: " + reason)));
        HttpResponseSender.send(answer, "text/plain", reason + "\n");
        return;
      }
      log.served(file.filename(), why);
    }
    String sha256 = file.sha256().orElse("");
    if (!sha256.isEmpty() && HttpResponseSender.isKnown(request, answer, "\"" + sha256 + "\"")) {
      return;
    }
    answer.header(HeaderNames.CONTENT_TYPE, HttpResponseSender.BYTES);
    Optional<Digest> content = sha256.isEmpty() ? Optional.empty() : store.findBySha256(sha256);
    if (content.isEmpty() && file.url().equals(WheelVerificationDatabase.Built.PLACE)) {
      content = wheels.content(sha256).map(store::put);
      content.ifPresent(store::indexBySha256);
    }
    if (content.isEmpty() && policy == UnverifiedWheelServingPolicy.STRICT) {
      // Not a byte goes out that is not checked.
      content = Optional.of(index.downloadPinned(project, file, store));
    }
    if (content.isPresent()) {
      HttpResponseSender.send(
          checked.computeIfAbsent(content.get(), store::verifiedPath), request, answer);
    } else if (request.prologue().method().equals(Method.HEAD)) {
      file.size().ifPresent(answer::contentLength);
      answer.send();
    } else {
      index.streamAndCache(
          file,
          () -> {
            file.size().ifPresent(answer::contentLength);
            return answer.outputStream();
          },
          store);
    }
  }

  /// What a status line can hold.
  private static String phrase(String text) {
    String plain = text.replaceAll("[^ -~]+", " ");
    return plain.substring(0, Math.min(plain.length(), LONGEST_PHRASE));
  }
}
