package org.asaman.engine.source.fetch;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.asaman.engine.execution.action.LazyInputDirectory;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.source.fetch.SourcePackage.Kind;
import org.asaman.engine.source.fetch.SourcePackage.SdistFile;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.index.SdistCandidate;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.source.sdist.BuildSystemTable;
import org.asaman.engine.source.sdist.CargoFilePaths;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.engine.source.sdist.SourceTree.Entry;
import org.asaman.engine.host.cache.JsonCache;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.config.PackageConfig.ExtraSource;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;

/// Brings what is wanted into the store: fetched from an index or taken from disk, checked, read.
public record SourceFetcher(
    CacheStore store,
    IndexClient index,
    Function<ProjectName, PrereleaseMode> prereleases,
    Version python) {
  /// What is remembered of an sdist that an index gave.
  private record Known(String release, SdistFile file) {}

  public SourcePackage get(SdistRequest wanted) {
    return wanted
        .project()
        .map(name -> index.withFetchLock(name, () -> fetch(wanted)))
        .orElseGet(() -> fetch(wanted));
  }

  private SourcePackage fetch(SdistRequest wanted) {
    return switch (wanted) {
      case SdistRequest.File(Path path, Config config, Kind kind) ->
          read(
              kind,
              local(path, List.of()),
              Optional.empty(),
              Optional.empty(),
              config,
              Optional.empty());
      case SdistRequest.Line(
              RequirementLine line,
              Config config,
              Optional<DistributionFile> known) -> {
        Optional<Version> pin =
            line.target() instanceof RequirementTarget.Named(Requirement requirement)
                ? requirement.specifier().pinnedVersion()
                : Optional.empty();
        SdistFile file = known.isPresent() ? known(line, known.get()) : get(line);
        yield read(Kind.ARCHIVE, file, line.target().name(), pin, config, Optional.of(line))
            .datedBy(line.files());
      }
      case SdistRequest.ForBuild(
              Release release,
              List<Hash> hashes,
              Config config,
              Optional<DistributionFile> known) -> {
        Optional<ProjectName> name = Optional.of(release.name());
        SdistFile file =
            known.isPresent()
                ? known(known.get(), hashes, name)
                : fromIndex(release.name(), SpecifierSet.parse("==" + release.version()), hashes);
        yield read(
            Kind.ARCHIVE, file, name, Optional.of(release.version()), config, Optional.empty());
      }
    };
  }

  /// Reads an archive of a repository. Its top folder need not hold a project.
  public SourcePackage get(Path archive, Release release, PackageConfig config) {
    return get(Kind.ARCHIVE, local(archive, List.of()), release, config);
  }

  public SourcePackage get(Kind kind, SdistFile file, Release release, PackageConfig config) {
    return sourcePackage(kind, release, file, unpacked().facts(file, config, ""), config);
  }

  /// Takes the files of a checkout as a source.
  ///
  /// @param folder the project as the user named it
  /// @param own its `directory` is where the project lies in the files
  public SourcePackage get(SourceTree files, Path folder, PackageConfig own) {
    Digest tree = store(files, store);
    String shown =
        folder.normalize().toString().isEmpty()
            ? "the project"
            : "the project in " + folder.normalize();
    return sourcePackage(
        Kind.FOLDER,
        SourcePackage.FOLDER,
        new SdistFile(shown, tree, Optional.empty(), Optional.empty()),
        new SdistMetadata(
            tree,
            Optional.empty(),
            Optional.empty(),
            BuildSystemTable.ofFolder(files, own.directory(), store, folder),
            CargoFilePaths.of(files, own.directory())),
        own);
  }

  /// An extra source, checked against its hashes.
  public Digest get(ExtraSource source) {
    return source.hashes().stream()
        .flatMap(hash -> store.findBySha256(hash.hex()).stream())
        .findFirst()
        .orElseGet(() -> index.download(DistributionFile.of(source.url()), source.hashes(), store));
  }

  /// A name on disk that cannot lead anywhere else, and tells how an archive is packed.
  public static String fileName(URI url) {
    String path = String.valueOf(url.getPath());
    return path.substring(path.lastIndexOf('/') + 1).replaceAll("[^A-Za-z0-9._+!-]", "_");
  }

  /// Stores a source as a directory.
  public static Digest store(SourceTree source, CacheStore store) {
    return tree(source).store(store);
  }

  static MerkleTreeBuilder tree(SourceTree source) {
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    source
        .entries()
        .forEach((path, entry) -> {
          switch (entry) {
            case Entry.File(var content, boolean executable) ->
                tree.addFile(path, content, executable);
            case Entry.Link(String target) -> tree.addSymlink(path, target);
            case Entry.Folder() -> tree.addDirectory(path);
          }
        });
    return tree;
  }

  /// A source as the input of a build.
  public LazyInputDirectory input(SourcePackage source) {
    return unpacked().input(source);
  }

  private SdistUnpacker unpacked() {
    return new SdistUnpacker(store, this::get);
  }

  /// When a source was uploaded, as an index states it now or stated it once.
  public Optional<Instant> uploadTime(SourcePackage source) {
    return source
        .sdist()
        .uploadTime()
        .or(() -> known(source.sdist().digest().hash()).flatMap(known -> known.file().uploadTime()))
        .or(() -> askUploadTime(source));
  }

  /// Asks the index for an sdist that came from elsewhere, and remembers what it states.
  private Optional<Instant> askUploadTime(SourcePackage source) {
    SdistFile sdist = source.sdist();
    Hash hash = Hash.sha256(sdist.digest().hash());
    Optional<DistributionFile> listed =
        index.listFiles(source.name()).stream()
            .filter(file -> file.hashes().contains(hash) && file.uploadTime().isPresent())
            .findFirst();
    listed.ifPresent(
        file -> remember(source.release(), SdistFile.of(sdist.fileName(), sdist.digest(), file)));
    return listed.flatMap(DistributionFile::uploadTime);
  }

  private void remember(Release release, SdistFile file) {
    JsonCache.put(store, key(file.digest().hash()), new Known(release.toString(), file));
  }

  private Optional<Known> known(String sha256) {
    return JsonCache.find(store, key(sha256), Known.class);
  }

  /// With a hash in hand no index is asked twice, and what one stated counts only while it is in
  /// use.
  private Digest key(String sha256) {
    return Digest.ofUtf8("sdist 3\n" + index.describeLocations() + "\n" + sha256);
  }

  private SdistFile get(RequirementLine line) {
    if (line.listsOnlyWheels()) {
      throw new AsamanException(
          Problem.NotFound.missingSdist(
              line.target().toString(),
              "in this file",
              "it lists only wheels; "
                  + SdistFinder.onlyBinaryHint(line.project().map(ProjectName::value).orElse("NAME"))
                  + ", or lock an sdist if there is one"
                  + (line.origin().file().endsWith(".toml")
                      ? " (pip lock needs --no-binary :all:)"
                      : "")));
    }
    return switch (line.target()) {
      case RequirementTarget.Git _ -> throw new IllegalArgumentException("a commit is no sdist");
      case RequirementTarget.Named(Requirement requirement) ->
          fromIndex(requirement.name(), requirement.specifier(), line.hashes());
      case RequirementTarget.Unbuildable other ->
          throw AsamanException.notFound(
              "an sdist or a pinned git commit of " + other,
              "in this file",
              "lock one of these, or build its folder with asaman build FOLDER");
      case RequirementTarget.ArchivePath path -> local(path.path(), line.hashes());
      case RequirementTarget.Url url -> {
        DistributionFile file = DistributionFile.of(url.uri());
        yield SdistFile.of(fileName(url.uri()), index.download(file, line.hashes(), store), file);
      }
    };
  }

  private SdistFile known(RequirementLine line, DistributionFile file) {
    return known(
        line.target() instanceof RequirementTarget.Url url ? file.withUrl(url.uri()) : file,
        line.hashes(),
        line.target().name());
  }

  /// An sdist of which file and hash are known: no index is asked what there is.
  ///
  /// @param expected what the requirements say beside that
  private SdistFile known(DistributionFile file, List<Hash> expected, Optional<ProjectName> name) {
    Digest digest =
        file.digest()
            .filter(store::has)
            .orElseGet(() ->
                name.isPresent()
                    ? index.downloadPinned(name.get(), file, store)
                    : index.download(file, file.hashes(), store));
    FileHasher.verify(file.filename(), store.verifiedPath(digest), expected);
    return SdistFile.of(file.filename(), digest, file);
  }

  private SdistFile fromIndex(ProjectName name, SpecifierSet versions, List<Hash> hashes) {
    SdistFinder finder = new SdistFinder(index);
    Optional<Version> pin = versions.pinnedVersion();
    return pin.flatMap(version ->
            hashes.stream()
                .flatMap(hash -> known(hash.hex()).stream())
                .filter(known -> known.release().equals(new Release(name, version).toString()))
                .map(Known::file)
                .filter(file -> store.has(file.digest()))
                .findFirst())
        .orElseGet(() -> {
          List<SdistCandidate> candidates =
              pin.isPresent()
                  ? finder.findPinned(name, pin.get(), hashes)
                  : List.of(finder.selectBest(name, versions, prereleases.apply(name), python, hashes));
          SdistFinder.FetchedSdist fetched = finder.fetch(candidates, hashes, store);
          SdistCandidate sdist = fetched.sdist();
          SdistFile file = SdistFile.of(sdist.normalizedFileName(), fetched.digest(), sdist.file());
          remember(new Release(name, sdist.version()), file);
          return file;
        });
  }

  private SdistFile local(Path path, List<Hash> hashes) {
    if (!Files.isRegularFile(path)) {
      throw AsamanException.badFile(path, "is not a file", "name an sdist");
    }
    Digest digest = HostFileCache.put(path, store);
    if (!hashes.isEmpty()) {
      FileHasher.verify(path.toString(), store.verifiedPath(digest), hashes);
    }
    return new SdistFile(
        String.valueOf(path.getFileName()), digest, Optional.empty(), Optional.empty());
  }

  private SourcePackage read(
      Kind kind,
      SdistFile file,
      Optional<ProjectName> name,
      Optional<Version> version,
      Config config,
      Optional<RequirementLine> line) {
    SdistMetadata facts = unpacked().facts(file, PackageConfig.NONE, "");
    // Without PKG-INFO the file name gives the version, so a lock must not rename the file.
    String fileName =
        line.filter(_ -> facts.release().isEmpty())
            .flatMap(SourceFetcher::archiveName)
            .orElse(file.fileName());
    Release release = identity(file, ofFileName(fileName), facts, name, version);
    PackageConfig own = config.forDependency(release, line);
    SdistMetadata built = own.changesSource() ? unpacked().facts(file, own, config.file()) : facts;
    return sourcePackage(kind, release, file, built, own);
  }

  private static Optional<String> archiveName(RequirementLine line) {
    return line.target() instanceof RequirementTarget.Url url
        ? Optional.of(fileName(url.uri()))
        : line.target().fileName();
  }

  private static SourcePackage sourcePackage(
      Kind kind, Release release, SdistFile file, SdistMetadata built, PackageConfig own) {
    return new SourcePackage(
        release.name(),
        release.version(),
        file,
        built.tree(),
        built.requiresPython(),
        built.buildSystem(),
        built.cargo(),
        own,
        /* lockedTime= */ Optional.empty(),
        kind,
        PackagePins.NONE,
        InstallerSettings.NONE);
  }

  /// The name and version of an sdist; all that states them must agree.
  private static Release identity(
      SdistFile file,
      List<Release> named,
      SdistMetadata facts,
      Optional<ProjectName> name,
      Optional<Version> version) {
    Release stated =
        facts
            .release()
            .or(() -> name.flatMap(n -> version.map(v -> new Release(n, v))))
            .or(() -> named.stream().findFirst())
            .orElseThrow(() ->
                refuse(
                    file,
                    "",
                    "its name and version are unknown; rename it to NAME-VERSION.tar.gz"));
    if (!name.orElse(stated.name()).equals(stated.name())
        || !version
            .map(SpecifierSet::pinnedTo)
            .orElse(SpecifierSet.ANY)
            .contains(stated.version())) {
      String asked = name.map(Object::toString).orElse("") + version.map(v -> " " + v).orElse("");
      throw refuse(file, "PKG-INFO", "says it is " + stated.displayName() + ", not " + asked);
    }
    if (!named.isEmpty() && !named.contains(stated)) {
      throw refuse(
          file,
          facts.stated().isPresent() ? "PKG-INFO" : "",
          "says it is "
              + stated.displayName()
              + ", but the file is named as "
              + named.getFirst().displayName());
    }
    return stated;
  }

  private static AsamanException refuse(SdistFile file, String member, String what) {
    return AsamanException.badArchive(file.fileName(), member, what);
  }

  /// `NAME-VERSION`, split at any dash after which a version follows; a name such as `main.zip`
  /// states nothing.
  private static List<Release> ofFileName(String fileName) {
    String stem = fileName.replaceAll("\\.(tar\\.gz|tgz|tar\\.bz2|tar\\.xz|zip)$", "");
    return IntStream.range(1, stem.length())
        .filter(i -> stem.charAt(i) == '-')
        .mapToObj(i -> stem.substring(0, i) + "==" + stem.substring(i + 1))
        .flatMap(text -> {
          return ExceptionTranslator.tryParse(() -> Release.parse(text)).stream();
        })
        .toList();
  }
}
