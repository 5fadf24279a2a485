package org.asaman.evidence;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.config.AppliedPatch;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.AtomicFile;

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
  private final Map<String, String> sourceHashesByName = new HashMap<>();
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
    SbomPythonPackage wheel = wheelWithInputs.wheel();
    wheel.file().ifPresent(file -> addFile("wheels/" + filename, file));
    wheelWithInputs
        .sdist()
        .ifPresent(sdist ->
            sdistFetcher
                .fetch(wheel.name(), sdist.filename(), sdist.sha256(), sdist.url())
                .ifPresent(file -> addFile(sourcePath(sdist), file)));
  }

  private void addFile(String name, Path file) {
    members.put(name, () -> Files.newInputStream(file));
  }

  /// Returns the sdist's path in the archive. Two sources can have the same name, such as
  /// `main.zip`. The second one then goes into a directory that is named after its hash.
  private String sourcePath(RebuildRecipe.PublishedFile sdist) {
    String firstHash = sourceHashesByName.computeIfAbsent(sdist.filename(), _ -> sdist.sha256());
    return "sources/"
        + (firstHash.equals(sdist.sha256()) ? "" : sdist.sha256() + "/")
        + sdist.filename();
  }

  /// Adds the patches of the wheels added so far, and of their build dependencies. Each package's
  /// patches are numbered in the order in which the build applied them.
  ///
  /// @return the names of the patches that `config` does not have with the content that was applied
  public List<String> addPatches(ProjectConfig config) {
    SortedSet<String> missingPatches = new TreeSet<>();
    List<SbomPythonPackage> packages =
        wheels.stream()
            .flatMap(entry ->
                Stream.concat(Stream.of(entry.wheel()), entry.buildDependencies().stream()))
            .toList();
    for (SbomPythonPackage patched : packages) {
      int number = 0;
      for (AppliedPatch patch : patched.patches()) {
        ProjectName name = ProjectName.of(patched.name());
        Version version = Version.parse(patched.version());
        String fileName = patch.name().replaceAll(".*/", "").replaceAll("[^\\w.-]", "_");
        String path = "patches/%s-%s/%02d-%s".formatted(name, version, ++number, fileName);
        patch
            .readContent(config.forPackage(name, version))
            .ifPresentOrElse(
                content -> members.put(path, CanonicalZipWriter.Content.of(content)),
                () -> missingPatches.add(patch.name()));
      }
    }
    return List.copyOf(missingPatches);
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
              addFile("evidence/" + PortablePath.relativize(attestationDirectory, file), file));
      addTextFile(
          "bom.cdx.json",
          new CycloneDxSbomGenerator(
                  CycloneDxSbomGenerator.Application.fromPyproject(Path.of(""), "application"),
                  wheels)
              .toJson(author.programVersion(), Optional.of(author.time())));
      addTextFile(
          "README.txt",
          ClasspathResources.text("evidence/readme.txt")
              .formatted(
                  resultLines.stream().map(line -> "    " + line).collect(Collectors.joining("\n")),
                  author.signingKey().isPresent()
                      ? SIGNATURE_INSTRUCTIONS.replace("KEY.pem", author.shortId() + ".pem")
                      : "This archive is not signed."));
      StringBuilder checksums = new StringBuilder();
      for (var member : members.entrySet()) {
        try (InputStream in = member.getValue().open()) {
          checksums.append(Digest.ofStream(in).hash() + "  " + member.getKey() + "\n");
        }
      }
      addTextFile("SHA256SUMS", checksums.toString());
      if (author.signingKey().isPresent()) {
        byte[] signature = author.signingKey().get().sign(checksums.toString().getBytes(UTF_8));
        members.put("SHA256SUMS.sig", CanonicalZipWriter.Content.of(signature));
      }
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
