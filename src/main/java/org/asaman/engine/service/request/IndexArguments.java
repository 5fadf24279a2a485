package org.asaman.engine.service.request;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.RequirementsFile;

/// What the user says about indexes, beside what the requirements files and pip's configuration do.
///
/// @param index where sdists and build requirements are looked for, instead of what files say
/// @param buildRequirements the index of the build requirements, if it is another one
/// @param ownPort where this program serves an index itself
public record IndexArguments(
    Optional<String> index,
    List<String> extraIndexes,
    Optional<String> buildRequirements,
    List<String> trustedHosts,
    List<String> findLinks,
    boolean noIndex,
    OptionalInt ownPort) {

  /// No index option is given.
  static final IndexArguments DEFAULT =
      new IndexArguments(
          /* index= */ Optional.empty(),
          /* extraIndexes= */ List.of(),
          /* buildRequirements= */ Optional.empty(),
          /* trustedHosts= */ List.of(),
          /* findLinks= */ List.of(),
          /* noIndex= */ false,
          /* ownPort= */ OptionalInt.empty());

  /// Where sdists are looked for; of several indexes the last named wins, as in pip.
  public IndexOptions sdists(List<RequirementsFile> files, List<ConfiguredIndex> configured) {
    return new IndexOptions(
        index
            .or(() ->
                files.stream()
                    .flatMap(file -> file.options().indexUrl().stream())
                    .reduce((_, last) -> last))
            .map(IndexArguments::index),
        both(extraIndexes, files, file -> file.options().extraIndexUrls()).stream()
            .map(IndexArguments::index)
            .toList(),
        both(trustedHosts, files, file -> file.options().trustedHosts()),
        noIndex || files.stream().anyMatch(file -> file.options().noIndex()),
        both(findLinks, files, file -> file.options().findLinks()).stream()
            .map(IndexArguments::location)
            .toList(),
        index.isPresent() ? logins(configured) : configured);
  }

  /// Where build requirements are looked for.
  public IndexOptions buildRequirements(IndexOptions sdists) {
    return new IndexOptions(
        buildRequirements.map(IndexArguments::index).or(sdists::index),
        buildRequirements.isPresent() ? List.of() : sdists.extraIndexes(),
        sdists.trustedHosts(),
        sdists.noIndex(),
        sdists.findLinks(),
        buildRequirements.isPresent() ? logins(sdists.sources()) : sdists.sources());
  }

  private static List<String> both(
      List<String> own, List<RequirementsFile> files, Function<RequirementsFile, List<String>> of) {
    return Stream.concat(own.stream(), files.stream().flatMap(file -> of.apply(file).stream()))
        .distinct()
        .toList();
  }

  private static URI location(String link) {
    return ExceptionTranslator.parseArgument(
        () -> IndexOptions.location(link),
        "--find-links cannot be used: ",
        "name a folder or an address");
  }

  private static IndexUrl index(String url) {
    return ExceptionTranslator.parseArgument(
        () -> IndexUrl.of(url), "an index cannot be used: ", "name a URL of a simple index");
  }

  private static List<ConfiguredIndex> logins(List<ConfiguredIndex> sources) {
    return sources.stream().map(ConfiguredIndex::loginOnly).toList();
  }
}
