package org.asaman.proof.evidence;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.files.AtomicFile;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.resource.ClasspathResources;

/// Writes a zip archive from which an auditor can verify an application's wheels. The archive
/// contains the wheels, their sdists, patches and attestations, and an SBOM.
public final class AuditEvidenceArchiveWriter {
  private static final String SIGNATURE_INSTRUCTIONS =
      """
      SHA256SUMS is signed. Get the public key from who gave you this archive, in another way than
      this one, and compare it with the one in evidence/keys. Then run:

          openssl pkeyutl -verify -pubin -inkey evidence/keys/KEY.pem -rawin \\
              -in SHA256SUMS -sigfile SHA256SUMS.sig

      The pages in evidence/ have a command for the statements on each wheel.\
      """;

  private final SortedMap<String, CanonicalZipWriter.Content> members = new TreeMap<>();
  private final List<SbomWheelEntry> wheels = new ArrayList<>();
  private final SdistFetcher sdistFetcher;
  private final DiskCacheStore store;
  private final Path attestationDirectory;
  private final AttestationAuthor author;

  /// Fetches an sdist that is identified by its SHA-256 hash.
  public interface SdistFetcher {
    /// Returns the local path of the sdist, or empty if the sdist cannot be downloaded.
    Optional<Path> fetch(String project, String name, String sha256, Optional<URI> url);
  }

  public AuditEvidenceArchiveWriter(
      DiskCacheStore store, SdistFetcher sdistFetcher, AttestationAuthor author) {
    this.store = store;
    this.sdistFetcher = sdistFetcher;
    this.author = author;
    this.attestationDirectory = store.createTempFolder("evidence");
  }

  /// Returns the staging directory for the attestations to include in the archive.
  public AttestationDirectory attestations() {
    return new AttestationDirectory(attestationDirectory, author);
  }

  public void addTextFile(String name, String text) {
    members.put(name, CanonicalZipWriter.Content.of(text.getBytes(UTF_8)));
  }

  /// Adds a wheel to the archive, along with its sdist if available.
  public void addWheel(SbomWheelEntry wheelWithInputs, String filename) {
    wheels.add(wheelWithInputs);
    wheelWithInputs
        .wheel()
        .file()
        .ifPresent(file -> members.put("wheels/" + filename, () -> Files.newInputStream(file)));
    wheelWithInputs
        .sdist()
        .ifPresent(sdist ->
            sdistFetcher
                .fetch(
                    wheelWithInputs.wheel().name(), sdist.filename(), sdist.sha256(), sdist.url())
                .ifPresent(file ->
                    members.put("sources/" + sdist.filename(), () -> Files.newInputStream(file))));
  }

  /// Adds the patches of one release, numbered in the order in which the build applied them.
  public void addPatches(String release, List<PackageBuildConfig.Patch> patches) {
    for (int i = 0; i < patches.size(); i++) {
      Path file = patches.get(i).file();
      members.put(
          "patches/%s/%02d-%s".formatted(release, i + 1, file.getFileName()),
          () -> new ByteArrayInputStream(PackageBuildConfig.Patch.read(file)));
    }
  }

  /// Writes the archive reproducibly: the same content always produces the same bytes.
  ///
  /// @param resultLines one verification result per wheel, for `README.txt`
  public void write(Path target, List<String> resultLines, long epochSecond)
      throws InterruptedException {
    try (Stream<Path> attestationFiles = Files.walk(attestationDirectory)) {
      attestationFiles
          .filter(Files::isRegularFile)
          .forEach(file ->
              members.put(
                  "evidence/" + PortablePath.relativize(attestationDirectory, file),
                  () -> Files.newInputStream(file)));
      addTextFile(
          "bom.cdx.json",
          new CycloneDxSbomGenerator(
                  CycloneDxSbomGenerator.Application.fromPyproject(Path.of(""), "application"),
                  wheels)
              .toJson(author.programVersion(), Optional.of(author.time())));
      addTextFile(
          "README.txt",
          ClasspathResources.text("proof/evidence/readme.txt")
              .formatted(
                  resultLines.stream().map(line -> "    " + line).collect(Collectors.joining("\n")),
                  author.signingKey().isPresent()
                      ? SIGNATURE_INSTRUCTIONS.replace("KEY.pem", author.shortId() + ".pem")
                      : "This archive is not signed."));
      StringBuilder checksums = new StringBuilder();
      for (var member : members.entrySet()) {
        try (InputStream in = member.getValue().open()) {
          String hash = Digest.copyAndHash(in, java.io.OutputStream.nullOutputStream()).hash();
          checksums.append(hash + "  " + member.getKey() + "\n");
        }
      }
      addTextFile("SHA256SUMS", checksums.toString());
      author
          .signingKey()
          .ifPresent(key -> {
            byte[] signature = key.sign(checksums.toString().getBytes(UTF_8));
            members.put("SHA256SUMS.sig", CanonicalZipWriter.Content.of(signature));
          });
      List<CanonicalZipWriter.Item> items = new ArrayList<>();
      members.forEach((name, content) -> items.add(new CanonicalZipWriter.Item(name, content)));
      Path temporaryArchive = store.createTempFolder("archive").resolve("evidence.zip");
      CanonicalZipWriter.write(temporaryArchive, items, epochSecond);
      AtomicFile.write(target, out -> Files.copy(temporaryArchive, out));
    } catch (IOException e) {
      throw AsamanException.badFile(
          target, "failed to write the archive", e, Hint.of("pass another path with `-o`"));
    }
  }
}
