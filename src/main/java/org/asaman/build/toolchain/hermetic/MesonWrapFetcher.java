package org.asaman.build.toolchain.hermetic;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.Hash;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.pins.MesonWrapArchive;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.sdist.SourceTextFileReader;

/// Downloads the archives that a source's Meson `.wrap` files refer to, because Meson has no
/// network access during the build.
public record MesonWrapFetcher(
    SourceFetcher sourceFetcher, SourcePackage source, AllowedHosts allowedHosts) {
  /// The hosts from which the archives of `.wrap` files may be downloaded.
  public enum AllowedHosts {
    ANY,
    /// Allows only Meson's WrapDB and public code hosting sites. Used for untrusted sources.
    PUBLIC
  }

  private static final int MAX_WRAP_FILES = 50;
  private static final String WRAP_DB_URL = "https://wrapdb.mesonbuild.com/";
  private static final String SUBPROJECTS_FOLDER = "subprojects/";
  public static final String PACKAGE_CACHE_FOLDER = SUBPROJECTS_FOLDER + "packagecache/";

  /// An archive to download, with its URLs in the order in which Meson tries them.
  private record Download(String name, String sha256, List<String> urls) {}

  /// Downloads the Meson subproject archives, and returns a copy of the source package that pins
  /// their hashes.
  ///
  /// A hash mismatch is an error. A failed download causes only a warning, because Meson can often
  /// use an installed library instead.
  public SourcePackage fetchAndPin(ProgressListener listener) {
    List<MesonWrapArchive> wraps = new ArrayList<>();
    for (Download download : findDownloads(/* includeVendored= */ false)) {
      try {
        wraps.add(fetch(download));
      } catch (AsamanException e) {
        if (e.problem() instanceof Problem.HashMismatch) {
          throw e;
        }
        listener.warn(
            Message.of("failed to download and lock the Meson subproject " + download.name())
                .at(source.subject())
                .withCause(ProblemFormatter.message(e.problem()))
                .withHints(
                    source.isFolder()
                        ? Hint.of("if the build needs it, retry with `asaman lock --upgrade .`")
                        : SyncedProjectHints.syncOrLock(
                            "if the build needs it, retry with", "-U", source.name().value())));
      }
    }
    return withWraps(wraps);
  }

  /// Downloads the pinned archives of Meson subprojects. Throws if an archive's name and hash do
  /// not appear in any of the package's `.wrap` files.
  public SourcePackage fetchPinned(
      PinnedBuildInputsFile pinFile, List<MesonWrapArchive> pinnedWraps) {
    List<Download> downloads =
        pinnedWraps.isEmpty() ? List.of() : findDownloads(/* includeVendored= */ true);
    for (MesonWrapArchive wrap : pinnedWraps) {
      if (downloads.stream()
          .filter(download -> download.name().equals(wrap.name()))
          .map(this::fetch)
          .noneMatch(wrap::equals)) {
        throw pinFile.invalidPin(
            Message.of("a locked Meson subproject of " + source.subject() + " is invalid")
                .withCause("the source has no .wrap file that names " + wrap)
                .withDetail("the build would use an archive that the package does not ask for"));
      }
    }
    return withWraps(pinnedWraps);
  }

  private SourcePackage withWraps(List<MesonWrapArchive> wraps) {
    if (!wraps.isEmpty()) {
      // Copy all of the package's source files into the cache now. A later step adds the subproject
      // archives to that cached source tree.
      sourceFetcher.inputDirectory(source).storeFiles();
    }
    return source.with(new PackagePins(source.pins().packages(), source.pins().switches(), wraps));
  }

  private MesonWrapArchive fetch(Download download) {
    AsamanException failure =
        AsamanException.badFile(
            download.name(),
            allowedHosts == AllowedHosts.ANY
                ? "its Meson .wrap file lists no valid HTTP or HTTPS URL"
                : "its Meson .wrap file lists no URL on WrapDB or a public code host",
            Hint.of("ask the package's maintainers to update the URL"));
    for (String url : download.urls()) {
      try {
        return new MesonWrapArchive(
            download.name(),
            sourceFetcher.fetchExtraSource(
                new PackageBuildConfig.ExtraSource(
                    download.name(),
                    new URI(url).parseServerAuthority(),
                    List.of(Hash.sha256(download.sha256())),
                    /* unpack= */ false)));
      } catch (AsamanException e) {
        failure = failure.problem() instanceof Problem.HashMismatch ? failure : e;
      } catch (URISyntaxException _) {
        // Skip the malformed URL and try the next one.
      }
    }
    throw failure;
  }

  /// Returns the subproject archives that the package's Meson `.wrap` files declare.
  ///
  /// @param includeVendored true to also list vendored subprojects, whose code is already in the
  ///   source tree. A subproject can be vendored in a package's sdist, and still need a download
  ///   when the package is built from git
  private List<Download> findDownloads(boolean includeVendored) {
    if (new MerkleTreeStore(sourceFetcher.store())
            .findFile(source.tree(), source.resolveProjectPath("meson.build"))
            .isEmpty()
        || source
            .configSettings()
            .getOrDefault("setup-args", List.of())
            .contains("--wrap-mode=nodownload")) {
      return List.of();
    }
    Set<String> paths = new HashSet<>();
    Map<String, String> wrapTexts = new TreeMap<>();
    source.readTextFiles(
        new SourceTextFileReader(
            path ->
                path.startsWith(SUBPROJECTS_FOLDER)
                    && paths.add(path)
                    && path.matches(SUBPROJECTS_FOLDER + "[^/]+\\.wrap")
                    && wrapTexts.size() <= MAX_WRAP_FILES,
            wrapTexts::put),
        sourceFetcher.store());
    if (wrapTexts.size() > MAX_WRAP_FILES) {
      String cause = "the source has more than " + MAX_WRAP_FILES + " Meson .wrap files";
      Message explanation =
          Message.of("cannot build " + source.subject())
              .withCause(cause)
              .withHints(
                  source.settingsHint(
                      "to delete the unused ones with a patch that you write",
                      Map.of("patches", List.of("remove-wraps.patch"))));
      throw AsamanException.badArchive(
          source.sdist().fileName(),
          "",
          cause + " (the `patches` setting can remove some)",
          explanation);
    }
    List<Download> downloads = new ArrayList<>();
    wrapTexts.forEach((path, text) -> {
      String folder =
          readValue(text, "directory")
                  .map(SUBPROJECTS_FOLDER::concat)
                  .orElse(path.replaceFirst("\\.wrap$", ""))
              + "/";
      if (includeVendored
          || paths.stream().noneMatch(sourcePath -> sourcePath.startsWith(folder))) {
        Stream.of("source", "patch")
            .flatMap(keyPrefix -> parseDownload(text, keyPrefix).stream())
            .filter(download -> paths.add(PACKAGE_CACHE_FOLDER + download.name()))
            .forEach(downloads::add);
      }
    });
    return List.copyOf(downloads);
  }

  private Optional<Download> parseDownload(String wrapText, String keyPrefix) {
    List<String> urls =
        Stream.of("_url", "_fallback_url")
            .flatMap(key -> readValue(wrapText, keyPrefix + key).stream())
            .filter(url ->
                allowedHosts == AllowedHosts.ANY
                    ? url.matches("https?://[^/].*")
                    : url.startsWith(WRAP_DB_URL)
                        || (url.startsWith("https://")
                            && new GitHostAllowlist(List.of()).toRepositoryUrl(url).isPresent()))
            .toList();
    return readValue(wrapText, keyPrefix + "_filename")
        .filter(name ->
            name.matches(MesonWrapArchive.NAME_REGEX)
                && readValue(wrapText, keyPrefix + "_url").isPresent())
        .flatMap(name ->
            readValue(wrapText, keyPrefix + "_hash")
                .filter(hash -> hash.matches("\\p{XDigit}{64}"))
                .map(hash -> new Download(name, hash.toLowerCase(Locale.ROOT), urls)));
  }

  private static Optional<String> readValue(String wrapText, String key) {
    return Pattern.compile("(?m)^" + key + "[ \\t]*+[=:][ \\t]*+(\\S+)")
        .matcher(wrapText)
        .results()
        .map(match -> match.group(1))
        .findFirst();
  }
}
