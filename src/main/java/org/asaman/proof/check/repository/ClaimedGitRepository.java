package org.asaman.proof.check.repository;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.index.PublisherAttestation;
import org.asaman.engine.source.git.GitHostAllowlist;
import org.asaman.engine.source.git.GitRemote;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.model.GitRepositoryCheckResult.ClaimedBy;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// A repository, and who says that a release comes from it.
///
/// @param commit the one that an attestation names
record ClaimedGitRepository(GitRemote remote, ClaimedBy by, Optional<String> commit) {
  ClaimedGitRepository(GitRemote remote, ClaimedBy by) {
    this(remote, by, Optional.empty());
  }

  private static final Pattern LINK = Pattern.compile("https?://[\\w./~-]{1,200}(?<!\\.)");

  /// Labels of links, the most telling first. Funding links often lead to another project.
  private static final List<Pattern> LABELS =
      Stream.of(
              "(github|gitlab|git)?(sources?(code)?|repo(sitory)?|code)?",
              "home(page)?",
              "(?!.*(fund|sponsor|donat|conduct)).*")
          .map(Pattern::compile)
          .toList();

  /// That of the attestation, then that of the metadata, as far as they are on known hosts.
  static List<ClaimedGitRepository> of(
      Optional<PublisherAttestation> attestation, List<String> links, GitHostAllowlist hosts) {
    Map<String, ClaimedGitRepository> claims = new LinkedHashMap<>();
    Stream.of(
            attestation
                .flatMap(PublisherAttestation::repository)
                .flatMap(hosts::toRepositoryUrl)
                .map(address ->
                    new ClaimedGitRepository(
                        GitRemote.fromPackage(address),
                        ClaimedBy.ATTESTATION,
                        attestation.flatMap(PublisherAttestation::commit))),
            links.stream()
                .flatMap(link -> hosts.toRepositoryUrl(link).stream())
                .findFirst()
                .map(address ->
                    new ClaimedGitRepository(GitRemote.fromPackage(address), ClaimedBy.METADATA)))
        .flatMap(Optional::stream)
        .forEach(claim -> claims.putIfAbsent(claim.remote().canonicalUrl(), claim));
    return List.copyOf(claims.values());
  }

  /// The URL fields, the likeliest repository first. A release's own description is no source: it
  /// links to anything.
  static List<String> links(PackageMetadataHeaders metadata) {
    return LABELS.stream().flatMap(label -> links(metadata, label)).distinct().toList();
  }

  /// The repository that a description links to, if it is the only one with the project's name.
  static Optional<String> inDescription(String text, ProjectName project, GitHostAllowlist hosts) {
    List<String> named =
        LINK.matcher(text)
            .results()
            .flatMap(link -> hosts.toRepositoryUrl(link.group()).stream())
            .filter(address ->
                ProjectName.normalize(ArchiveMemberPaths.name(address))
                    .replaceAll("^python-|-(python|py)$", "")
                    .equals(project.value().replaceAll("^python-|-(python|py)$", "")))
            .toList();
    return named.stream()
        .findFirst()
        .filter(first -> named.stream().allMatch(first::equalsIgnoreCase));
  }

  /// The link that is labelled as the source, whatever its host.
  static Optional<String> sourceLink(PackageMetadataHeaders metadata) {
    return links(metadata, LABELS.getFirst()).findFirst();
  }

  private static Stream<String> links(PackageMetadataHeaders metadata, Pattern label) {
    return Stream.concat(
            metadata.values("Project-URL").stream(),
            Stream.of("Home-page", "Download-URL")
                .flatMap(field -> metadata.values(field).stream().map(url -> field + "," + url)))
        .map(line -> line.split(",", 2))
        .filter(pair ->
            pair.length == 2
                && label
                    .matcher(pair[0].toLowerCase(Locale.ROOT).replaceAll("[^a-z]", ""))
                    .matches())
        .map(pair -> pair[1].strip())
        .filter(url -> !url.contains("\n"));
  }
}
