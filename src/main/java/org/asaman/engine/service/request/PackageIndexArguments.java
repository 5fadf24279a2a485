package org.asaman.engine.service.request;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.ConfiguredPackageIndex;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.RequirementsFile;

/// The package index options from the command line. They are later combined with the options in
/// requirements files and pip's configuration.
///
/// @param indexUrl the value of `--index-url`, which overrides any index configured in a file
/// @param servePort the port on which this process listens, if it is running `asaman serve`
public record PackageIndexArguments(
    Optional<String> indexUrl,
    List<String> extraIndexes,
    Optional<String> buildRequirementsIndexUrl,
    List<String> trustedHosts,
    List<String> findLinks,
    boolean noIndex,
    OptionalInt servePort) {

  /// The values used when the user passes no index options.
  static final PackageIndexArguments DEFAULT =
      new PackageIndexArguments(
          /* indexUrl= */ Optional.empty(),
          /* extraIndexes= */ List.of(),
          /* buildRequirementsIndexUrl= */ Optional.empty(),
          /* trustedHosts= */ List.of(),
          /* findLinks= */ List.of(),
          /* noIndex= */ false,
          /* servePort= */ OptionalInt.empty());

  /// Returns the index options for finding sdists. If several files set `--index-url`, the last one
  /// wins, as in pip.
  public IndexOptions forSdists(
      List<RequirementsFile> files, List<ConfiguredPackageIndex> configuredIndexes) {
    return new IndexOptions(
        indexUrl
            .or(() ->
                files.stream()
                    .flatMap(file -> file.options().indexUrl().stream())
                    .reduce((_, last) -> last))
            .map(PackageIndexArguments::parseIndexUrl),
        mergeWithFiles(extraIndexes, files, file -> file.options().extraIndexUrls()).stream()
            .map(PackageIndexArguments::parseIndexUrl)
            .toList(),
        mergeWithFiles(trustedHosts, files, file -> file.options().trustedHosts()),
        noIndex || files.stream().anyMatch(file -> file.options().noIndex()),
        mergeWithFiles(findLinks, files, file -> file.options().findLinks()).stream()
            .map(PackageIndexArguments::parseFindLink)
            .toList(),
        indexUrl.isPresent() ? credentialsOnly(configuredIndexes) : configuredIndexes);
  }

  /// Returns the index options for finding build requirements. They equal `sdistOptions` unless
  /// build requirements have a separate index.
  public IndexOptions forBuildRequirements(IndexOptions sdistOptions) {
    return new IndexOptions(
        buildRequirementsIndexUrl.map(PackageIndexArguments::parseIndexUrl).or(sdistOptions::index),
        buildRequirementsIndexUrl.isPresent() ? List.of() : sdistOptions.extraIndexes(),
        sdistOptions.trustedHosts(),
        sdistOptions.noIndex(),
        sdistOptions.findLinks(),
        buildRequirementsIndexUrl.isPresent()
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

  private static List<ConfiguredPackageIndex> credentialsOnly(
      List<ConfiguredPackageIndex> indexes) {
    return indexes.stream().map(ConfiguredPackageIndex::credentialsOnly).toList();
  }
}
