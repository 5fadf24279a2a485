package org.asaman.engine.toolchain.conda;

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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.cross.PlatformBuildStrategy;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.host.concurrent.KeyedLocks;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.JsonCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// The toolchains that conda-forge or its mirror offers. Downloads are checked against their
/// hashes.
public final class CondaToolchainProvider {
  private static final String BEFORE = "@before ";

  private final CacheStore store;
  private final RattlerClient client;
  private final Optional<String> offline;
  private final CondaFileLocator packageFiles;
  private final CondaPackageDownloader supply;
  private final KeyedLocks<Digest> questions = new KeyedLocks<>();
  private final Supplier<Optional<Instant>> cutoff;
  private final OnceMap<PinnedToolchain, InstalledToolchain> installed = new OnceMap<>();
  private final OnceMap<PinnedToolchain, RootfsDirectory> roots = new OnceMap<>();

  /// @param offline where everything comes from, if no network is used
  /// @param cutoff the user takes no package that is newer
  public CondaToolchainProvider(
      CacheStore store,
      RattlerClient client,
      Optional<String> offline,
      Supplier<Optional<Instant>> cutoff,
      ProgressListener listener) {
    AsamanException.refuseIf(
        !Platform.BUILD_HOST.isCurrent(),
        "pinned toolchains and hermetic builds work on x86-64 Linux only",
        "use the compilers of this machine, or --root");
    this.store = store;
    this.client = client;
    this.offline = offline;
    this.packageFiles = new CondaFileLocator(store);
    this.supply = new CondaPackageDownloader(store, client, packageFiles, offline, listener);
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
        RattlerClient.Task.VERSIONS,
        names,
        today(),
        CachePolicy.USE,
        lines ->
            lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .filter(ToolchainSpec::isVersion)
                .map(Version::parse)
                .sorted()
                .toList());
  }

  /// The versions of a package within the user's cutoff, oldest first.
  public List<Version> versions(String name, Platform platform) {
    return ask(
        RattlerClient.Task.VERSIONS,
        on(platform, withCutoff(List.of(name), List.of())),
        today(),
        CachePolicy.USE,
        lines ->
            lines.stream()
                .flatMap(line -> Version.tryParse(line.substring(line.indexOf(' ') + 1)).stream())
                .sorted()
                .toList());
  }

  /// Chooses the packages, and downloads none. The cache keeps the choice.
  public PinnedToolchain resolve(ToolchainSpec spec) {
    return solve(spec, items -> items, CachePolicy.USE);
  }

  /// The same within the user's cutoff. With [CachePolicy#REFRESH] it ignores an earlier choice.
  public PinnedToolchain resolve(ToolchainSpec spec, CachePolicy cachePolicy) {
    return solve(spec, items -> withCutoff(items, List.of()), cachePolicy);
  }

  /// Names the user's cutoff after a statement of what the channel lacks. Empty without a cutoff.
  public String cutoffPhrase() {
    return cutoff
        .get()
        .map(moment -> " before " + moment + ", the limit of your cooldown or --exclude-newer")
        .orElse("");
  }

  /// What a lock already pins stays allowed, however new it is.
  private List<String> withCutoff(List<String> items, List<CondaPackage> pinned) {
    return Stream.concat(
            items.stream(), cutoff.get().stream().flatMap(moment -> cutoffItems(moment, pinned)))
        .toList();
  }

  private static Stream<String> cutoffItems(Instant moment, List<CondaPackage> pinned) {
    return Stream.concat(
        Stream.of(BEFORE + moment.getEpochSecond()),
        pinned.stream().map(pin -> "@pinned " + pin.requirement()));
  }

  /// Each later platform gets the release of Python that the first one has.
  private PinnedToolchain solve(
      ToolchainSpec spec, UnaryOperator<List<String>> limit, CachePolicy cachePolicy) {
    List<String> found = new ArrayList<>();
    for (Platform side : spec.method().platforms()) {
      Stream<String> python =
          CondaPackage.parseAll(found).stream()
              .filter(one -> one.name().equals("python"))
              .map(one -> "python ==" + one.version().orElse(""));
      List<String> items = Stream.concat(shared(spec, side), python).toList();
      found.addAll(
          ask(
              RattlerClient.Task.SOLVE,
              on(side, limit.apply(items)),
              spec.isHermetic() ? today() : "",
              cachePolicy,
              checkedBy(CondaPackage::parseAll)));
    }
    return usable(() -> new PinnedToolchain(spec, CondaPackage.parseAll(found)));
  }

  /// Chooses all packages of one hermetic build, with the Python and glibc that all builds share.
  /// Libraries get security fixes, so a choice holds for a day.
  public CondaSolution resolve(
      PinnedToolchain shared, Collection<CondaRequirement> requests, CachePolicy cachePolicy) {
    PlatformBuildStrategy method = shared.spec().method();
    List<String> found = new ArrayList<>();
    for (Platform side : method.platforms()) {
      Stream<String> exact =
          shared.on(side).stream()
              .filter(one -> one.name().matches("python|sysroot_.*"))
              .map(CondaPackage::requirement);
      List<String> items =
          Stream.concat(
                  Stream.concat(shared(shared.spec(), side), exact)
                      .map(CondaRequirement.Kind.SHARED::of),
                  requests.stream().flatMap(request -> request.on(side, method)))
              .map(CondaRequirement::toString)
              .collect(Collectors.toCollection(ArrayList::new));
      if (shared.spec().rules().avoidsIcu()) {
        items.add("avoid icu");
      }
      found.addAll(
          ask(
              RattlerClient.Task.CHOOSE,
              on(side, withCutoff(items, shared.on(side))),
              today(),
              cachePolicy,
              checkedBy(CondaSolution::parse)));
    }
    CondaSolution solution = CondaSolution.parse(found);
    PinnedToolchain _ = usable(() -> new PinnedToolchain(shared.spec(), solution.packages()));
    return solution;
  }

  /// Finds the newest versions of some packages of a build that fit its Python, its compilers and
  /// its `requests`.
  ///
  /// @return the packages that change, and those that stay behind
  public CondaSolution upgrade(
      PinnedToolchain root, Collection<CondaRequirement> requests, List<CondaPackage> wanted) {
    return askUpgrade(root, requests, wanted, "move ");
  }

  /// Returns those of some packages of a build that are not the newest, and keeps all pins.
  public List<CondaSolution.HeldBack> heldBack(
      PinnedToolchain root, Collection<CondaRequirement> requests, List<CondaPackage> wanted) {
    return askUpgrade(root, requests, wanted, "check ").heldBack();
  }

  private CondaSolution askUpgrade(
      PinnedToolchain root,
      Collection<CondaRequirement> requests,
      List<CondaPackage> wanted,
      String action) {
    List<String> found = new ArrayList<>();
    for (Platform side : root.spec().method().platforms()) {
      List<String> names =
          root.on(side).stream().filter(wanted::contains).map(pin -> action + pin.name()).toList();
      List<String> items =
          Stream.of(
                  names.stream(),
                  pins(root, side),
                  Stream.concat(shared(root.spec(), side), compilers(root.spec(), side))
                      .map("bound "::concat),
                  bounds(requests, side, root.spec().method()))
              .flatMap(lines -> lines)
              .toList();
      if (!names.isEmpty()) {
        found.addAll(
            ask(
                RattlerClient.Task.UPGRADE,
                on(side, withCutoff(items, root.on(side))),
                today(),
                CachePolicy.REFRESH,
                checkedBy(CondaSolution::parse)));
      }
    }
    CondaSolution solution = CondaSolution.parse(found);
    PinnedToolchain _ = usable(() -> root.with(new PackagePins(solution.packages(), List.of())));
    return solution;
  }

  private static Stream<String> compilers(ToolchainSpec spec, Platform side) {
    return Stream.of(
            ToolchainSpec.Component.GCC,
            ToolchainSpec.Component.BINUTILS,
            ToolchainSpec.Component.RUST)
        .flatMap(compiler -> spec.method().toolRequirements(side, spec.requirement(compiler)));
  }

  private static UnaryOperator<List<String>> checkedBy(Consumer<List<String>> reader) {
    return lines -> {
      reader.accept(lines);
      return lines;
    };
  }

  /// Adds the platform to a request. Without one, `client.py` searches the builder's packages.
  private static List<String> on(Platform side, List<String> items) {
    return side == Platform.BUILD_HOST
        ? items
        : Stream.concat(items.stream(), Stream.of("@platform " + side.condaSubdir())).toList();
  }

  /// What every build gets of one platform, with the glibc that the solver may count on.
  private static Stream<String> shared(ToolchainSpec spec, Platform side) {
    List<String> items = new ArrayList<>(spec.requirements());
    if (spec.isHermetic()) {
      items.add("__glibc " + spec.versions().get(ToolchainSpec.Component.SYSROOT));
    }
    return items.stream().flatMap(one -> spec.method().toolRequirements(side, one));
  }

  /// The libraries and pkg-config files of each package for the target. It downloads those that it
  /// has never seen.
  public SequencedMap<CondaPackage, CondaPackageContents> contents(PinnedToolchain toolchain) {
    Function<CondaPackage, Digest> key =
        one -> Digest.ofLines("conda contents 1", origin(), one.toString());
    Map<CondaPackage, CondaPackageContents> known = new HashMap<>();
    toolchain
        .on(toolchain.spec().platform())
        .forEach(one ->
            JsonCache.find(store, key.apply(one), CondaPackageContents.class)
                .ifPresent(found -> known.put(one, found)));
    Map<CondaPackage, Digest> trees =
        supply.unpack(
            toolchain.spec(),
            toolchain.on(toolchain.spec().platform()).stream()
                .filter(one -> !known.containsKey(one))
                .toList());
    trees.forEach((one, tree) ->
        known.put(
            one,
            JsonCache.keep(store, key.apply(one), CondaPackageContents.of(tree, store, packageFiles))));
    SequencedMap<CondaPackage, CondaPackageContents> all =
        new TreeMap<>(Comparator.comparing(CondaPackage::path));
    all.putAll(known);
    return all;
  }

  /// The libraries that conda-forge's own build of a release needs, as requirements. It takes the
  /// nearest version, and gives nothing for a project that it lacks.
  public List<String> libraries(Release release) {
    return ask(
        RattlerClient.Task.LIBRARIES,
        List.of(release.name().value(), release.version().toString()),
        today(),
        CachePolicy.USE,
        lines -> lines);
  }

  /// The libraries that any of conda-forge's builds of a project needs. The cache keeps the answer
  /// until a refresh.
  public List<String> librariesOfAnyRelease(ProjectName project, CachePolicy cachePolicy) {
    return ask(RattlerClient.Task.LIBRARIES, List.of(project.value()), "", cachePolicy, lines -> lines);
  }

  /// The packages of a toolchain that neither its spec nor these requests lead to. conda-forge
  /// corrects the dependencies of published builds, so those of any build of a package count.
  public List<CondaPackage> unneeded(
      PinnedToolchain toolchain, Collection<CondaRequirement> requests, CachePolicy cachePolicy) {
    List<CondaPackage> left = new ArrayList<>(toolchain.packages());
    for (Platform side : toolchain.spec().method().platforms()) {
      Set<String> needed =
          needed(toolchain, side, shared(toolchain.spec(), side).toList(), requests, cachePolicy);
      left.removeIf(one -> one.runsOn(side) && needed.contains(one.name()));
    }
    return left;
  }

  /// Returns the requirements that no package of a toolchain meets.
  public List<String> unmet(PinnedToolchain toolchain, Collection<CondaRequirement> requests) {
    PlatformBuildStrategy method = toolchain.spec().method();
    List<String> unmet = new ArrayList<>();
    for (Platform side : method.platforms()) {
      List<String> bounds = bounds(requests, side, method).toList();
      if (!bounds.isEmpty()) {
        List<String> items = Stream.concat(bounds.stream(), pins(toolchain, side)).toList();
        unmet.addAll(ask(RattlerClient.Task.UNMET, items, "", CachePolicy.USE, lines -> lines));
      }
    }
    return unmet;
  }

  /// Returns the packages that the channel's index dates after `moment`.
  public List<CondaPackage> publishedAfter(Instant moment, PinnedToolchain toolchain) {
    Set<CondaPackage> recent = new LinkedHashSet<>();
    for (Platform side : toolchain.spec().method().platforms()) {
      List<String> builds =
          ask(
              RattlerClient.Task.TOO_RECENT,
              on(side, cutoffItems(moment, toolchain.on(side)).toList()),
              today(),
              CachePolicy.USE,
              lines -> lines);
      toolchain.on(side).stream()
          .filter(pin -> builds.contains(pin.requirement()))
          .forEach(recent::add);
    }
    return List.copyOf(recent);
  }

  /// Describes each way in which the files of a root break these requests, although its pins may
  /// meet them by name. It downloads the packages, unless the cache has the answer.
  public List<String> violations(PinnedToolchain toolchain, Collection<CondaRequirement> requests) {
    Digest key =
        Digest.ofLines("conda violations 1", origin(), toolchain.toString(), requests.toString());
    return store
        .cachedText(key)
        .map(text -> text.lines().toList())
        .orElseGet(() -> {
          List<String> violations = new ArrayList<>();
          PlatformBuildStrategy method = toolchain.spec().method();
          for (Platform side : method.platforms()) {
            LibraryVersionCheck root =
                new LibraryVersionCheck(
                    new MerkleTreeStore(store),
                    packageFiles,
                    toolchain.spec(),
                    supply.unpack(toolchain.spec(), toolchain.on(side)),
                    this::meets);
            requests.stream()
                .flatMap(request -> request.on(side, method))
                .flatMap(root::violations)
                .forEach(violations::add);
          }
          store.cache(key, String.join("\n", violations));
          return violations;
        });
  }

  private boolean meets(CondaPackage pin, String requirement) {
    return ask(
        RattlerClient.Task.UNMET,
        List.of("bound " + requirement, "pin " + pin.requirement()),
        "",
        CachePolicy.USE,
        List::isEmpty);
  }

  private static Stream<String> pins(PinnedToolchain toolchain, Platform side) {
    return toolchain.on(side).stream().map(pin -> "pin " + pin.requirement());
  }

  private static Stream<String> bounds(
      Collection<CondaRequirement> requests, Platform side, PlatformBuildStrategy method) {
    return requests.stream()
        .filter(request -> request.kind() != CondaRequirement.Kind.GUESSED)
        .flatMap(request -> request.on(side, method))
        .map(request -> "bound " + request.requirement());
  }

  /// The names of the packages that these libraries lead to, and that a wheel may therefore bundle.
  public Set<String> linkedBy(PinnedToolchain toolchain, Collection<CondaRequirement> libraries) {
    return needed(toolchain, toolchain.spec().platform(), List.of(), libraries, CachePolicy.USE);
  }

  private Set<String> needed(
      PinnedToolchain toolchain,
      Platform side,
      List<String> shared,
      Collection<CondaRequirement> requests,
      CachePolicy cachePolicy) {
    Map<String, List<String>> dependencies =
        ask(
            RattlerClient.Task.DEPENDENCIES,
            on(side, toolchain.on(side).stream().map(CondaPackage::name).toList()),
            "",
            cachePolicy,
            lines ->
                lines.stream()
                    .map(line -> line.split(" ", 2))
                    .collect(
                        Collectors.groupingBy(
                            pair -> pair[0],
                            Collectors.mapping(pair -> pair[1], Collectors.toList()))));
    Set<String> needed = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(shared);
    requests.stream()
        .flatMap(request -> request.on(side, toolchain.spec().method()))
        .flatMap(CondaRequirement::namesWithHeaders)
        .forEach(open::add);
    while (!open.isEmpty()) {
      String name = PackageConfig.libraryName(open.remove());
      if (needed.add(name)) {
        open.addAll(dependencies.getOrDefault(name, List.of()));
      }
    }
    return needed;
  }

  private static String today() {
    return LocalDate.now(ZoneOffset.UTC).toString();
  }

  /// The files that an offline build needs, with their names.
  public Map<Digest, String> files(PinnedToolchain toolchain) {
    supply.download(toolchain);
    Map<Digest, String> files = new HashMap<>(Map.of(client.wheel(), RattlerClient.FILE));
    toolchain.packages().forEach(one -> files.put(one.content(), one.fileName()));
    return files;
  }

  /// Downloads and unpacks what the cache lacks.
  public InstalledToolchain install(PinnedToolchain toolchain) {
    return installed.get(
        toolchain,
        () ->
            new InstalledToolchain(
                store,
                packageFiles,
                new ToolchainLayout(store)
                    .of(
                        List.copyOf(
                            supply.unpack(toolchain.spec(), toolchain.packages()).values()))));
  }

  /// The digest of the root that hermetic packages make. The cache keeps it without the packages.
  public Digest rootDigest(PinnedToolchain toolchain) {
    return store.cachedDigest(rootKey(toolchain)).orElseGet(() -> root(toolchain).digest());
  }

  /// Returns the folder of that root. It is laid out again if it is missing or damaged.
  public RootfsDirectory root(PinnedToolchain toolchain) {
    return roots.get(
        toolchain,
        () ->
            store
                .cachedDigest(rootKey(toolchain))
                .flatMap(digest ->
                    packageFiles
                        .folders("roots")
                        .find(digest.hash())
                        .map(folder -> new RootfsDirectory(folder, digest)))
                .orElseGet(() -> {
                  HermeticRootLayout layout = new HermeticRootLayout(store, packageFiles);
                  RootfsDirectory root =
                      layout.write(
                          layout.of(
                              supply.unpack(toolchain.spec(), toolchain.packages()),
                              toolchain.spec()));
                  store.cache(rootKey(toolchain), root.digest());
                  return root;
                }));
  }

  private Digest rootKey(PinnedToolchain toolchain) {
    return Digest.ofLines(
        "pinned root 1", HermeticRootLayout.additions(toolchain.spec()), origin(), toolchain.toString());
  }

  private String origin() {
    return offline.isPresent() ? "a bundle" : client.source();
  }

  /// Caches an answer only if `reader` accepts it.
  private <T> T ask(
      RattlerClient.Task task,
      List<String> items,
      String day,
      CachePolicy cachePolicy,
      Function<List<String>, T> reader) {
    Digest key =
        Digest.ofLines(
            day.isEmpty() ? "conda 1" : "conda of a day 1",
            client.source(),
            task.name(),
            items.toString(),
            day);
    // A thread that has the same question as another waits for its cached answer.
    return ParallelTasks.exclusively(
        questions.of(key),
        () ->
            store
                .cachedText(key)
                .filter(_ -> cachePolicy == CachePolicy.USE)
                .map(text -> reader.apply(text.lines().toList()))
                .orElseGet(() -> askClient(key, task, items, reader)));
  }

  private <T> T askClient(
      Digest key, RattlerClient.Task task, List<String> items, Function<List<String>, T> reader) {
    supply.requireNetwork("the toolchain");
    try {
      List<String> lines = client.ask(task, items);
      T answer = usable(() -> reader.apply(lines));
      store.cache(key, String.join("\n", lines));
      return answer;
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.NotFound(String what, String where, String hint, _)
          && items.stream().anyMatch(item -> item.startsWith(BEFORE))) {
        throw new AsamanException(
            new Problem.NotFound(what, where + cutoffPhrase(), "allow a later date, or " + hint),
            e);
      }
      throw e;
    }
  }

  private <T> T usable(Supplier<T> answer) {
    try {
      return answer.get();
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
