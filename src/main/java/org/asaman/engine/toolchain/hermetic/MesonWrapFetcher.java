package org.asaman.engine.toolchain.hermetic;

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
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.source.git.GitHostAllowlist;
import org.asaman.engine.source.sdist.SourceTextReader;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.WrapFile;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;

/// Fetches the archives that the `.wrap` files of a source name, as Meson has no network in a
/// build.
public record MesonWrapFetcher(SourceFetcher sources, SourcePackage source, Hosts hosts) {
  /// The hosts that a wrap may download from.
  public enum Hosts {
    ANY,
    /// Only Meson's WrapDB and public code hosts, for an untrusted release.
    PUBLIC
  }

  private static final int MOST = 50;
  private static final String WRAP_DB = "https://wrapdb.mesonbuild.com/";
  private static final String FOLDER = "subprojects/";
  public static final String CACHE = FOLDER + "packagecache/";

  /// One archive, with its addresses in the order that Meson tries them.
  private record Download(String name, String sha256, List<String> urls) {}

  /// Pins all that it can get. A wrap is often only a fallback, so a missing one is no error.
  public SourcePackage choose(ProgressListener listener) {
    List<WrapFile> found = new ArrayList<>();
    for (Download download : declared(/* includeVendored= */ false)) {
      try {
        found.add(fetch(download));
      } catch (AsamanException e) {
        if (e.problem() instanceof Problem.HashMismatch) {
          throw e;
        }
        listener.warn(
            source.subject()
                + ": Meson's "
                + download.name()
                + " is not pinned ("
                + ProblemFormatter.oneLine(e.problem())
                + "); if the build needs it, run asaman lock --upgrade "
                + (source.isFolder() ? "." : source.name())
                + " where that address answers");
      }
    }
    return with(found);
  }

  /// Fetches those of a lock or a record. The source must name each with that hash.
  public SourcePackage fetch(PinFile file, List<WrapFile> pinned) {
    List<Download> declared = pinned.isEmpty() ? List.of() : declared(/* includeVendored= */ true);
    for (WrapFile wrap : pinned) {
      if (declared.stream()
          .filter(one -> one.name().equals(wrap.name()))
          .map(this::fetch)
          .noneMatch(wrap::equals)) {
        throw file.refuse(source.subject() + " has no .wrap file that names " + wrap);
      }
    }
    return with(pinned);
  }

  private SourcePackage with(List<WrapFile> wraps) {
    if (!wraps.isEmpty()) {
      sources.input(source).storeFiles(); // the action adds the archives to them
    }
    return source.with(new PackagePins(source.pins().packages(), source.pins().switches(), wraps));
  }

  private WrapFile fetch(Download download) {
    AsamanException failure =
        AsamanException.badFile(
            download.name(),
            hosts == Hosts.ANY
                ? "has no http or https address"
                : "has no address on WrapDB or a public code host",
            "");
    for (String url : download.urls()) {
      try {
        return new WrapFile(
            download.name(),
            sources.get(
                new PackageConfig.ExtraSource(
                    download.name(),
                    new URI(url).parseServerAuthority(),
                    List.of(Hash.sha256(download.sha256())),
                    /* unpack= */ false)));
      } catch (AsamanException e) {
        failure = failure.problem() instanceof Problem.HashMismatch ? failure : e;
      } catch (URISyntaxException _) {
        // The next address may be sound.
      }
    }
    throw failure;
  }

  /// @param includeVendored whether those count too that the source has. The sdist of a project may
  ///   have what its folder lacks
  private List<Download> declared(boolean includeVendored) {
    if (new MerkleTreeStore(sources.store()).file(source.tree(), source.inProject("meson.build")).isEmpty()
        || source
            .configSettings()
            .getOrDefault("setup-args", List.of())
            .contains("--wrap-mode=nodownload")) {
      return List.of();
    }
    Set<String> paths = new HashSet<>();
    Map<String, String> wraps = new TreeMap<>();
    source.read(
        new SourceTextReader(
            path ->
                path.startsWith(FOLDER)
                    && paths.add(path)
                    && path.matches(FOLDER + "[^/]+\\.wrap")
                    && wraps.size() <= MOST,
            wraps::put),
        sources.store());
    if (wraps.size() > MOST) {
      throw AsamanException.badArchive(
          source.sdist().fileName(),
          "",
          "has more than " + MOST + " .wrap files; remove some with the setting 'patches'");
    }
    List<Download> downloads = new ArrayList<>();
    wraps.forEach((path, text) -> {
      String folder =
          value(text, "directory").map(FOLDER::concat).orElse(path.replaceFirst("\\.wrap$", ""))
              + "/";
      if (includeVendored || paths.stream().noneMatch(other -> other.startsWith(folder))) {
        Stream.of("source", "patch")
            .flatMap(part -> download(text, part).stream())
            .filter(one -> paths.add(CACHE + one.name()))
            .forEach(downloads::add);
      }
    });
    return downloads;
  }

  private Optional<Download> download(String wrap, String part) {
    List<String> urls =
        Stream.of("_url", "_fallback_url")
            .flatMap(key -> value(wrap, part + key).stream())
            .filter(url ->
                hosts == Hosts.ANY
                    ? url.matches("https?://[^/].*")
                    : url.startsWith(WRAP_DB)
                        || (url.startsWith("https://")
                            && new GitHostAllowlist(List.of()).repository(url).isPresent()))
            .toList();
    return value(wrap, part + "_filename")
        .filter(name -> name.matches(WrapFile.NAME) && value(wrap, part + "_url").isPresent())
        .flatMap(name ->
            value(wrap, part + "_hash")
                .filter(hash -> hash.matches("\\p{XDigit}{64}"))
                .map(hash -> new Download(name, hash.toLowerCase(Locale.ROOT), urls)));
  }

  private static Optional<String> value(String wrap, String key) {
    return Pattern.compile("(?m)^" + key + "[ \\t]*+[=:][ \\t]*+(\\S+)")
        .matcher(wrap)
        .results()
        .map(found -> found.group(1))
        .findFirst();
  }
}
