package org.asaman.build.request;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageIndexOptions;

/// The package index options from the command line. They are later combined with the options in
/// requirements files and pip's configuration.
///
/// @param indexUrl the value of `--index-url`, which overrides any index configured in a file
/// @param servePort the port on which this process listens, if it is running `asaman serve`
public record CommandLineIndexOptions(
    Optional<String> indexUrl,
    List<String> extraIndexes,
    Optional<String> buildRequirementsIndexUrl,
    List<String> trustedHosts,
    List<String> findLinks,
    boolean noIndex,
    OptionalInt servePort) {

  /// The values used when the user passes no index options.
  static final CommandLineIndexOptions DEFAULT =
      new CommandLineIndexOptions(
          /* indexUrl= */ Optional.empty(),
          /* extraIndexes= */ List.of(),
          /* buildRequirementsIndexUrl= */ Optional.empty(),
          /* trustedHosts= */ List.of(),
          /* findLinks= */ List.of(),
          /* noIndex= */ false,
          /* servePort= */ OptionalInt.empty());

  /// Returns the index options for finding sdists. If several files set `--index-url`, the last one
  /// wins, as in pip.
  public PackageIndexOptions forSdists(
      List<RequirementsFile> files, List<ConfiguredPackageIndex> configuredIndexes) {
    return new PackageIndexOptions(
        indexUrl
            .or(() ->
                files.stream()
                    .flatMap(file -> file.options().indexUrl().stream())
                    .reduce((_, last) -> last))
            .map(CommandLineIndexOptions::parseIndexUrl),
        mergeWithFiles(extraIndexes, files, file -> file.options().extraIndexUrls()).stream()
            .map(CommandLineIndexOptions::parseIndexUrl)
            .toList(),
        mergeWithFiles(trustedHosts, files, file -> file.options().trustedHosts()),
        noIndex || files.stream().anyMatch(file -> file.options().noIndex()),
        mergeWithFiles(findLinks, files, file -> file.options().findLinks()).stream()
            .map(CommandLineIndexOptions::parseFindLink)
            .toList(),
        indexUrl.isPresent() ? credentialsOnly(configuredIndexes) : configuredIndexes);
  }

  /// Returns the index options for downloading build requirements. By default, build requirements
  /// come from the same indexes as sdists, but the user can set a separate index URL.
  public PackageIndexOptions forBuildRequirements(PackageIndexOptions sdistOptions) {
    return new PackageIndexOptions(
        buildRequirementsIndexUrl
            .map(CommandLineIndexOptions::parseIndexUrl)
            .or(sdistOptions::index),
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
        () -> PackageIndexOptions.parseLocation(link),
        "invalid `--find-links` value: ",
        Hint.of("pass a directory or a URL"));
  }

  private static IndexUrl parseIndexUrl(String url) {
    return ExceptionTranslator.parseArgument(
        () -> IndexUrl.of(url),
        "invalid index URL: ",
        Hint.of("pass the URL of a package index, such as https://example.com/simple"));
  }

  private static List<ConfiguredPackageIndex> credentialsOnly(
      List<ConfiguredPackageIndex> indexes) {
    return indexes.stream().map(ConfiguredPackageIndex::credentialsOnly).toList();
  }
}
