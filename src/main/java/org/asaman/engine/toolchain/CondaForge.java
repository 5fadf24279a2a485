package org.asaman.engine.toolchain;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.Listener;
import org.asaman.engine.exec.RootFolder;
import org.asaman.engine.index.Once;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.store.CachedJson;
import org.asaman.engine.store.Store;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// The toolchains that conda-forge or its mirror offers. Downloads are checked against their
/// hashes.
public final class CondaForge {
  private static final String BEFORE = "@before ";

  private final Store store;
  private final Rattler client;
  private final Optional<String> offline;
  private final PackageSupply supply;
  private final Supplier<Optional<Instant>> cutoff;
  private final Once<PinnedToolchain, InstalledToolchain> installed = new Once<>();
  private final Once<PinnedToolchain, RootFolder> roots = new Once<>();

  /// @param offline where everything comes from, if no network is used
  /// @param cutoff the user takes no package that is newer
  public CondaForge(
      Store store,
      Rattler client,
      Optional<String> offline,
      Supplier<Optional<Instant>> cutoff,
      Listener listener) {
    if (!Platform.PINNED.isThisMachine()) {
      throw new AsamanException(
          new Problem.Usage(
              "pinned toolchains and hermetic builds work on x86-64 Linux only",
              "use the compilers of this machine, or --root"));
    }
    this.store = store;
    this.client = client;
    this.offline = offline;
    this.supply = new PackageSupply(store, client, offline, listener);
    this.cutoff = cutoff;
  }

  /// The versions on offer, oldest first. The list is cached for a day.
  public List<Version> versions(ToolchainSpec.Component component) {
    List<String> names =
        Stream.of(ToolchainSpec.Component.values())
            .filter(one -> one != ToolchainSpec.Component.PYTHON)
            .map(one -> one.packageName)
            .toList();
    String prefix = component.packageName + " ";
    return ask(
        Rattler.Task.VERSIONS,
        names,
        today(),
        false,
        lines ->
            lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .filter(ToolchainSpec::isVersion)
                .map(Version::parse)
                .sorted()
                .toList());
  }

  /// Chooses the packages, and downloads none. The cache keeps the choice.
  public PinnedToolchain resolve(ToolchainSpec spec) {
    return solve(spec, withGlibc(spec), false);
  }

  /// The same within the user's cutoff. With `refresh` it ignores an earlier choice.
  public PinnedToolchain resolve(ToolchainSpec spec, boolean refresh) {
    return solve(spec, withCutoff(withGlibc(spec), List.of()), refresh);
  }

  /// What a lock already pins stays allowed, however new it is.
  private List<String> withCutoff(List<String> items, List<CondaPackage> pinned) {
    return Stream.concat(
            items.stream(),
            cutoff.get().stream()
                .flatMap(moment ->
                    Stream.concat(
                        Stream.of(BEFORE + moment.getEpochSecond()),
                        pinned.stream().map(one -> "@pinned " + one.requirement()))))
        .toList();
  }

  private PinnedToolchain solve(ToolchainSpec spec, List<String> items, boolean refresh) {
    return ask(
        Rattler.Task.SOLVE,
        items,
        spec.isHermetic() ? today() : "",
        refresh,
        lines -> new PinnedToolchain(spec, lines.stream().map(CondaPackage::parse).toList()));
  }

  /// Chooses all packages of one hermetic build, with the Python and glibc that all builds share.
  /// Libraries get security fixes, so a choice holds for a day.
  public Solution resolve(
      PinnedToolchain shared, Collection<CondaRequest> requests, boolean refresh) {
    Stream<String> exact =
        shared.packages().stream()
            .filter(one ->
                shared.spec().shared().stream()
                    .anyMatch(part -> part.packageName.equals(one.name())))
            .map(CondaPackage::requirement);
    return ask(
        Rattler.Task.CHOOSE,
        withCutoff(
            Stream.concat(
                    Stream.concat(withGlibc(shared.spec()).stream(), exact)
                        .map(CondaRequest.Kind.SHARED::of),
                    requests.stream())
                .map(CondaRequest::toString)
                .toList(),
            shared.packages()),
        today(),
        refresh,
        lines -> Solution.parse(shared.spec(), lines));
  }

  private static List<String> withGlibc(ToolchainSpec spec) {
    List<String> items = new ArrayList<>(spec.requirements());
    if (spec.isHermetic()) {
      items.add("__glibc " + spec.versions().get(ToolchainSpec.Component.SYSROOT));
    }
    return items;
  }

  /// The libraries and pkg-config files of each package. It downloads those that it has never seen.
  public SequencedMap<CondaPackage, PackageContents> contents(PinnedToolchain toolchain) {
    Function<CondaPackage, Digest> key =
        one -> Digest.ofUtf8(String.join("\n", "conda contents 1", origin(), one.toString()));
    Map<CondaPackage, PackageContents> known = new HashMap<>();
    toolchain
        .packages()
        .forEach(one ->
            CachedJson.find(store, key.apply(one), PackageContents.class)
                .ifPresent(found -> known.put(one, found)));
    Map<CondaPackage, Digest> trees =
        supply.unpack(
            toolchain.spec(),
            toolchain.packages().stream().filter(one -> !known.containsKey(one)).toList());
    trees.forEach((one, tree) ->
        known.put(one, CachedJson.keep(store, key.apply(one), PackageContents.of(tree, store))));
    SequencedMap<CondaPackage, PackageContents> all =
        new TreeMap<>(Comparator.comparing(CondaPackage::path));
    all.putAll(known);
    return all;
  }

  /// The libraries that conda-forge's own build of a release needs, as requirements. It takes the
  /// nearest version, and gives nothing for a project that it lacks.
  public List<String> libraries(Release release) {
    return ask(
        Rattler.Task.LIBRARIES,
        List.of(release.name().value(), release.version().toString()),
        today(),
        false,
        lines -> lines);
  }

  /// The libraries that any of conda-forge's builds of a project needs. The cache keeps the answer
  /// until a `refresh`.
  public List<String> librariesOfAnyRelease(ProjectName project, boolean refresh) {
    return ask(Rattler.Task.LIBRARIES, List.of(project.value()), "", refresh, lines -> lines);
  }

  /// The packages of a toolchain that neither its spec nor these requirements lead to. conda-forge
  /// corrects the dependencies of published builds, so those of any build of a package count.
  public List<CondaPackage> unneeded(
      PinnedToolchain toolchain, Collection<String> requirements, boolean refresh) {
    Map<String, List<String>> dependencies =
        ask(
            Rattler.Task.DEPENDENCIES,
            toolchain.packages().stream().map(CondaPackage::name).toList(),
            "",
            refresh,
            lines ->
                lines.stream()
                    .map(line -> line.split(" ", 2))
                    .collect(
                        Collectors.groupingBy(
                            pair -> pair[0],
                            Collectors.mapping(pair -> pair[1], Collectors.toList()))));
    Set<String> needed = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(toolchain.spec().requirements());
    open.addAll(requirements);
    while (!open.isEmpty()) {
      String name = PackageConfig.libraryName(open.remove());
      if (needed.add(name)) {
        open.addAll(dependencies.getOrDefault(name, List.of()));
      }
    }
    return toolchain.packages().stream().filter(one -> !needed.contains(one.name())).toList();
  }

  private static String today() {
    return LocalDate.now(ZoneOffset.UTC).toString();
  }

  /// The files that an offline build needs, by name.
  public Map<String, Digest> files(PinnedToolchain toolchain) {
    supply.download(toolchain);
    Map<String, Digest> files = new TreeMap<>(Map.of(Rattler.FILE, client.wheel()));
    toolchain.packages().forEach(one -> files.put(one.fileName(), one.content()));
    return files;
  }

  /// Downloads and unpacks what the cache lacks.
  public InstalledToolchain install(PinnedToolchain toolchain) {
    return installed.get(
        toolchain,
        () ->
            new InstalledToolchain(
                store,
                new ToolchainLayout(store)
                    .of(
                        List.copyOf(
                            supply.unpack(toolchain.spec(), toolchain.packages()).values()))));
  }

  /// The digest of the root that hermetic packages make. The cache keeps it without the packages.
  public Digest rootDigest(PinnedToolchain toolchain) {
    return store.cachedDigest(rootKey(toolchain)).orElseGet(() -> root(toolchain).digest());
  }

  /// The same root, laid out.
  public RootFolder root(PinnedToolchain toolchain) {
    return roots.get(
        toolchain,
        () ->
            store
                .cachedDigest(rootKey(toolchain))
                .flatMap(digest ->
                    store
                        .folder("roots", digest.hash())
                        .map(folder -> new RootFolder(folder, digest)))
                .orElseGet(() -> {
                  RootLayout layout = new RootLayout(store);
                  RootFolder root =
                      layout.write(
                          layout.of(
                              supply.unpack(toolchain.spec(), toolchain.packages()),
                              toolchain.spec()));
                  store.cache(rootKey(toolchain), root.digest());
                  return root;
                }));
  }

  private Digest rootKey(PinnedToolchain toolchain) {
    return Digest.ofUtf8(
        String.join(
            "\n",
            "pinned root 1",
            RootLayout.additions(toolchain.spec().rules()),
            origin(),
            toolchain.toString()));
  }

  private String origin() {
    return offline.isPresent() ? "a bundle" : client.source();
  }

  /// Caches an answer only if `reader` accepts it.
  private <T> T ask(
      Rattler.Task task,
      List<String> items,
      String day,
      boolean refresh,
      Function<List<String>, T> reader) {
    Digest key =
        Digest.ofUtf8(
            String.join(
                "\n",
                day.isEmpty() ? "conda 1" : "conda of a day 1",
                client.source(),
                task.name(),
                items.toString(),
                day));
    Optional<byte[]> known = refresh ? Optional.empty() : store.cached(key);
    if (known.isPresent()) {
      return reader.apply(new String(known.get(), StandardCharsets.UTF_8).lines().toList());
    }
    supply.requireNetwork("the toolchain");
    try {
      List<String> lines = client.ask(task, items);
      T answer = reader.apply(lines);
      store.cache(key, String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
      return answer;
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.NotFound(String what, String where, String hint, _)
          && items.stream().anyMatch(item -> item.startsWith(BEFORE))) {
        throw new AsamanException(
            new Problem.NotFound(
                what,
                where
                    + " before "
                    + cutoff.get().orElseThrow()
                    + ", the limit of your cooldown or --exclude-newer",
                "allow a later date, or " + hint),
            e);
      }
      throw e;
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.IndexFailed(
              client.source(),
              "lists an unusable package: " + e.getMessage(),
              "choose other versions, or another --toolchain-mirror"),
          e);
    }
  }
}
