package org.asaman.engine.service.request;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.RequirementsFile;

/// The index options from the command line. They are combined with those of the requirements files
/// and pip's configuration.
///
/// @param index the index URL for sdists and build requirements, which overrides any index from a
///   file
/// @param buildRequirements a separate index URL for build requirements, if any
/// @param ownPort the port on which this process serves its own index, in `asaman serve`
public record IndexArguments(
    Optional<String> index,
    List<String> extraIndexes,
    Optional<String> buildRequirements,
    List<String> trustedHosts,
    List<String> findLinks,
    boolean noIndex,
    OptionalInt ownPort) {

  /// The arguments of a command line without any index option.
  static final IndexArguments DEFAULT =
      new IndexArguments(
          /* index= */ Optional.empty(),
          /* extraIndexes= */ List.of(),
          /* buildRequirements= */ Optional.empty(),
          /* trustedHosts= */ List.of(),
          /* findLinks= */ List.of(),
          /* noIndex= */ false,
          /* ownPort= */ OptionalInt.empty());

  /// Returns the index options for finding sdists. If several files set `--index-url`, the last one
  /// wins, as in pip.
  public IndexOptions forSdists(
      List<RequirementsFile> files, List<ConfiguredIndex> configuredIndexes) {
    return new IndexOptions(
        index
            .or(() ->
                files.stream()
                    .flatMap(file -> file.options().indexUrl().stream())
                    .reduce((_, last) -> last))
            .map(IndexArguments::parseIndexUrl),
        mergeWithFiles(extraIndexes, files, file -> file.options().extraIndexUrls()).stream()
            .map(IndexArguments::parseIndexUrl)
            .toList(),
        mergeWithFiles(trustedHosts, files, file -> file.options().trustedHosts()),
        noIndex || files.stream().anyMatch(file -> file.options().noIndex()),
        mergeWithFiles(findLinks, files, file -> file.options().findLinks()).stream()
            .map(IndexArguments::parseFindLink)
            .toList(),
        index.isPresent() ? credentialsOnly(configuredIndexes) : configuredIndexes);
  }

  /// Returns the index options for finding build requirements. They equal `sdistOptions` unless
  /// build requirements have a separate index.
  public IndexOptions forBuildRequirements(IndexOptions sdistOptions) {
    return new IndexOptions(
        buildRequirements.map(IndexArguments::parseIndexUrl).or(sdistOptions::index),
        buildRequirements.isPresent() ? List.of() : sdistOptions.extraIndexes(),
        sdistOptions.trustedHosts(),
        sdistOptions.noIndex(),
        sdistOptions.findLinks(),
        buildRequirements.isPresent()
            ? credentialsOnly(sdistOptions.configuredIndexes())
            : sdistOptions.configuredIndexes());
  }

  private static List<String> mergeWithFiles(
      List<String> commandLineValues,
      List<RequirementsFile> files,
      Function<RequirementsFile, List<String>> fileValues) {
    return Stream.concat(
            commandLineValues.stream(),
            files.stream().flatMap(file -> fileValues.apply(file).stream()))
        .distinct()
        .toList();
  }

  private static URI parseFindLink(String link) {
    return ExceptionTranslator.parseArgument(
        () -> IndexOptions.parseLocation(link),
        "--find-links cannot be used: ",
        "name a folder or an address");
  }

  private static IndexUrl parseIndexUrl(String url) {
    return ExceptionTranslator.parseArgument(
        () -> IndexUrl.of(url), "an index cannot be used: ", "name a URL of a simple index");
  }

  private static List<ConfiguredIndex> credentialsOnly(List<ConfiguredIndex> indexes) {
    return indexes.stream().map(ConfiguredIndex::credentialsOnly).toList();
  }
}
