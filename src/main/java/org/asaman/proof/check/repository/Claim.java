package org.asaman.proof.check.repository;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.git.CodeHosts;
import org.asaman.engine.git.Remote;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.proof.model.RepositoryOutcome.ClaimedBy;

/// A repository, and who says that a release comes from it.
record Claim(Remote remote, ClaimedBy by) {
  /// Labels of links, the most telling first. Funding links often lead to another project.
  private static final List<Pattern> LABELS =
      Stream.of(
              "(github|gitlab|git)?(sources?(code)?|repo(sitory)?|code)?",
              "home(page)?",
              "(?!.*(fund|sponsor|donat|conduct)).*")
          .map(Pattern::compile)
          .toList();

  /// That of the attestation, then that of the metadata, as far as they are on known hosts.
  ///
  /// @param publisher as [PackageIndex#publisher] gives it
  static List<Claim> of(Optional<String> publisher, List<String> links, CodeHosts hosts) {
    Map<String, Claim> claims = new LinkedHashMap<>();
    Stream.of(
            publisher
                .filter(name -> name.matches("Git(Hub|Lab) \\S+"))
                .flatMap(name -> hosts.repository("https://" + name.replace(" ", ".com/")))
                .map(address -> new Claim(new Remote(address, false), ClaimedBy.ATTESTATION)),
            links.stream()
                .flatMap(link -> hosts.repository(link).stream())
                .findFirst()
                .map(address -> new Claim(new Remote(address, false), ClaimedBy.METADATA)))
        .flatMap(Optional::stream)
        .forEach(claim -> claims.putIfAbsent(claim.remote().identity(), claim));
    return List.copyOf(claims.values());
  }

  /// The URL fields, the likeliest repository first. The description is no source: it links to
  /// anything.
  static List<String> links(MetadataHeaders metadata) {
    return LABELS.stream().flatMap(label -> links(metadata, label)).distinct().toList();
  }

  /// The link that is labelled as the source, whatever its host.
  static Optional<String> sourceLink(MetadataHeaders metadata) {
    return links(metadata, LABELS.getFirst()).findFirst();
  }

  private static Stream<String> links(MetadataHeaders metadata, Pattern label) {
    return Stream.concat(
            metadata.all("Project-URL").stream(),
            Stream.of("Home-page", "Download-URL")
                .flatMap(field -> metadata.all(field).stream().map(url -> field + "," + url)))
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
