package org.asaman;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.conditions.ArchConditions.accessTargetWhere;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.GeneralCodingRules.ACCESS_STANDARD_STREAMS;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.PackageMatcher;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterInputStream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipOutputStream;
import org.asaman.build.lock.file.BuildLockFile;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.cli.Main;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.gate.FileTable;
import org.asaman.gate.Gate;
import org.asaman.gate.ReleaseTable;
import org.asaman.gate.Table;
import org.asaman.gate.Verdict;
import org.asaman.gate.Waiver;
import org.asaman.gate.WheelTable;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.project.DependencyFileCache;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// Checks the compiled classes against the folders in ARCHITECTURE.md and the coding rules in
/// contributing/conventions.md.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchitectureTest {
  private static final String ROOT_PACKAGE = "org.asaman";
  private static final Path SOURCE_ROOT = Path.of("src/main/java/org/asaman");
  private static final Pattern IMPORT_PATTERN =
      Pattern.compile("(?m)^import (?:static )?([a-z0-9.]+)\\.[A-Z]");

  /// The ArchUnit patterns for the Java packages that run builds.
  private static final String[] EXECUTION_PACKAGES = {"..build.steps..", "..build.pinning"};

  /// All production classes of asaman, excluding generated protocol classes. They fill much of the
  /// heap, so a static field would slow down each garbage collection in later tests.
  private final JavaClasses productionClasses =
      new ClassFileImporter()
          .withImportOption(location -> location.contains("/org/asaman/"))
          .importUrl(Main.class.getProtectionDomain().getCodeSource().getLocation());

  @Test
  void forbidsDependenciesThatTheTableOfFoldersLacks() throws IOException {
    Map<String, Set<String>> allowed = readAllowedFolders();
    assertThat(productionClasses.size()).isGreaterThan(350);
    assertThat(
            productionClasses.stream()
                .map(javaClass -> getFolderName(javaClass.getPackageName()))
                .distinct())
        .containsExactlyInAnyOrderElementsOf(allowed.keySet());
    for (JavaClass origin : productionClasses) {
      Set<String> folders = allowed.get(getFolderName(origin.getPackageName()));
      assertThat(origin.getDirectDependenciesFromSelf())
          .filteredOn(use -> use.getTargetClass().getPackageName().startsWith(ROOT_PACKAGE))
          .allMatch(use -> folders.contains(getFolderName(use.getTargetClass().getPackageName())));
    }
    // The compiler copies constants into the class that uses them, so check the imports too.
    for (String folder : allowed.keySet()) {
      assertThat(readImportedPackages(SOURCE_ROOT.resolve(folder)))
          .as("the imports of %s", folder)
          .filteredOn(name -> name.startsWith(ROOT_PACKAGE))
          .allMatch(name -> allowed.get(folder).contains(getFolderName(name)));
    }
  }

  @Test
  void keepsOptionalFeaturesRemovableAndChecksFreeOfBuilders() throws IOException {
    Map<String, Set<String>> allowed = readAllowedFolders();
    for (String leaf :
        List.of("server", "cluster", "machinecode", "evidence", "stress", "generate")) {
      assertThat(allowed.keySet())
          .filteredOn(folder -> !folder.equals(leaf) && allowed.get(folder).contains(leaf))
          .isSubsetOf(leaf.equals("evidence") ? Set.of("cli", "server") : Set.of("cli"));
    }
    assertThat(allowed.get("check")).doesNotContain("build");
    assertThat(allowed.get("gate")).containsOnly("gate", "formats");
  }

  @Test
  void keepsTheTablesFromTheCollectorsOfFacts() {
    noClasses()
        .that()
        .haveNameMatching(".*(Evidence|Facts|Tracer|PreviousFiles|RepositoryChanges)")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(
            Gate.class, Table.class, FileTable.class, ReleaseTable.class, WheelTable.class)
        .check(productionClasses);
  }

  @Test
  void forbidsInputAndOutputInTheGate() {
    noClasses()
        .that()
        .resideInAPackage(ROOT_PACKAGE + ".gate..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("java.io..", "..formats.project", "..formats.snapshot")
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(Files.class)
        .check(productionClasses);
  }

  @ParameterizedTest
  @ValueSource(strings = {"formats", "host", "build", "check", "rebuild", "sync"})
  void forbidsDependenciesOnHigherSubfolders(String layer) throws IOException {
    List<String> foldersFromTop = readFolderOrder(layer);
    Path layerDirectory = SOURCE_ROOT.resolve(layer);
    assertThat(DirectoryLister.glob(layerDirectory, "*"))
        .filteredOn(Files::isDirectory)
        .extracting(folder -> String.valueOf(folder.getFileName()))
        .as("the folders of %s, which ARCHITECTURE.md must list", layer)
        .containsExactlyInAnyOrderElementsOf(foldersFromTop);

    String layerPackage = ROOT_PACKAGE + "." + layer;
    List<String> higherPackages = new ArrayList<>(List.of(layerPackage));
    for (String folder : foldersFromTop) {
      String folderPackages = layerPackage + "." + folder + "..";
      noClasses()
          .that()
          .resideInAPackage(folderPackages)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(higherPackages.toArray(String[]::new))
          .because("a folder may use only the folders after it in ARCHITECTURE.md")
          .check(productionClasses);
      // The compiler copies constants into the class that uses them, so check the imports too.
      assertThat(readImportedPackages(layerDirectory.resolve(folder)))
          .as("the imports of %s/%s that point up in ARCHITECTURE.md", layer, folder)
          .noneMatch(imported ->
              higherPackages.stream()
                  .anyMatch(higher -> PackageMatcher.of(higher).matches(imported)));
      higherPackages.add(folderPackages);
    }
  }

  @Test
  void forbidsSubprocessesAndNetworkInFileFormatCode() {
    noClasses()
        .that()
        .resideInAPackage(ROOT_PACKAGE + ".formats..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("java.net.http..", "org.apache.hc..", "io.grpc..")
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(ProcessBuilder.class, Process.class, java.net.Socket.class)
        .check(productionClasses);
  }

  /// Only the build planner may choose between the host's compilers and pinned compilers. Code that
  /// runs builds must treat both alike.
  @Test
  void keepsBuildExecutionIndependentOfToolchainType() {
    assertThat(TargetSystem.class.getPermittedSubclasses())
        .hasSize(4)
        .noneMatch(subclass -> java.lang.reflect.Modifier.isPublic(subclass.getModifiers()));
    noClasses()
        .that()
        .resideInAnyPackage(EXECUTION_PACKAGES)
        .or()
        .resideInAPackage("..build.service")
        // This class runs no build. It changes the request, from which the planner chooses again.
        .and()
        .doNotHaveSimpleName("HermeticReleaseCheck")
        .should()
        .accessTargetWhere(
            describe(
                "the kind of system",
                access ->
                    access
                        .getName()
                        .matches(
                            "(is|says|select|open|with)?[hH]ermetic(Toolchains?|Specs|Systems?)?|isHost")))
        .check(productionClasses);
  }

  @Test
  void forbidsReadingLockFilesDuringBuildExecution() {
    noClasses()
        .that()
        .resideInAnyPackage(EXECUTION_PACKAGES)
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(
            BuildPlanner.class,
            ParsedProjectFileCache.class,
            DependencyFileCache.class,
            DependencyFileReader.class)
        .orShould()
        .callMethod(BuildLockFile.class, "read", Path.class)
        .orShould()
        .callMethod(BuildLockFile.class, "readProject", Path.class)
        .check(productionClasses);
  }

  @Test
  void keepsSyncPlanningFreeOfSideEffects() {
    noClasses()
        .that()
        .haveNameMatching(
            ".*\\.sync\\.(plan\\.(SyncPlan|PlannedWheel|WheelReuseCheck)|render\\.GeneratedFiles)")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(
            Files.class, WheelBuildService.class, BuildPlanner.class, DiskCacheStore.class)
        .check(productionClasses);
  }

  @Test
  void handlesLegacyProjectLayoutsInOnePackageOnly() {
    assertThat(
            productionClasses
                .get(ROOT_PACKAGE + ".sync.read.ProjectLayout$ChoiceSource")
                .getDirectDependenciesToSelf())
        .isNotEmpty()
        .allMatch(
            dependency -> dependency.getOriginClass().getPackageName().endsWith(".sync.read"));
  }

  @Test
  void readsSyncSettingsInOnePackageOnly() {
    assertThat(
            productionClasses
                .get(ProjectConfig.class)
                .getMethod("findSyncConfig", Path.class)
                .getAccessesToSelf())
        .extracting(access -> access.getOriginOwner().getPackageName())
        .filteredOn(name -> name.startsWith(ROOT_PACKAGE + ".sync"))
        .containsOnly(ROOT_PACKAGE + ".sync.read");
  }

  @Test
  void allowsOnlyBuildServiceToUseComponentFactory() {
    assertThat(
            productionClasses
                .get(ROOT_PACKAGE + ".build.service.BuildComponentFactory")
                .getDirectDependenciesToSelf())
        .allMatch(dependency ->
            dependency
                .getOriginClass()
                .getName()
                .matches(".*\\.(WheelBuildService|BuildComponentFactory.*)"));
  }

  @Test
  void restrictsDependenciesBetweenCliPackages() {
    noClasses()
        .that()
        .resideInAPackage("..cli.terminal")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("..cli.commands")
        .check(productionClasses);
  }

  /// Virtual threads can deadlock while they load classes from a jar.
  @Test
  void forbidsVirtualThreads() {
    noClasses()
        .should()
        .callMethodWhere(
            JavaCall.Predicates.target(
                HasName.Predicates.nameMatching("ofVirtual|.*VirtualThread.*")))
        .check(productionClasses);
  }

  @Test
  void forbidsPackageCycles() {
    slices().matching(ROOT_PACKAGE + ".(**)").should().beFreeOfCycles().check(productionClasses);
  }

  /// The subfolders of a folder have no written order. Each counts together with its own
  /// subfolders.
  @Test
  void forbidsCyclesBetweenSubfolders() {
    slices()
        .matching(ROOT_PACKAGE + ".(*).(*).(*)..")
        .should()
        .beFreeOfCycles()
        .check(productionClasses);
  }

  @Test
  void allowsSystemOutAndSystemExitOnlyInCliCode() {
    noClasses()
        .that()
        .resideOutsideOfPackage(Main.class.getPackageName() + "..")
        .should(ACCESS_STANDARD_STREAMS)
        .orShould(
            accessTargetWhere(
                describe("System.in, exit or getenv", ArchitectureTest::accessesStdinExitOrGetenv)))
        .check(productionClasses);
  }

  @Test
  void forbidsNonReproducibleJdkCompression() {
    noClasses()
        .that()
        .resideOutsideOfPackage(
            ROOT_PACKAGE + ".server") // HTTP responses need not be reproducible.
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(
            Deflater.class,
            DeflaterInputStream.class,
            DeflaterOutputStream.class,
            GZIPOutputStream.class,
            JarOutputStream.class,
            ZipOutputStream.class)
        .because("its zlib, and so the bytes, differ between machines: use CanonicalZipWriter")
        .check(productionClasses);
  }

  /// Verification results must be handled as typed objects, not as `JsonNode`.
  @Test
  void forbidsUntypedJsonInResultHandlingCode() {
    noClasses()
        .that()
        .haveNameMatching(
            ".*\\.(cli\\..*|server\\.(VerificationWorkerPool|UnverifiedWheelAndSdistFinder)|service\\.WheelVerificationService|policy\\..*)")
        .should()
        .dependOnClassesThat()
        .areAssignableTo(JsonNode.class)
        .check(productionClasses);
  }

  @Test
  void keepsPassOrFailLogicOutOfUserInterfaceCode() {
    noClasses()
        .that()
        .resideInAnyPackage("..asaman.cli..", "..asaman.server", "..asaman.report")
        .should()
        .callMethod(WheelMatchLevel.class, "compareTo", Enum.class)
        .orShould()
        .callMethod(Waiver.class, "readAll", VerificationConfig.class, String.class)
        .orShould()
        .callMethod(WheelMatchLevel.class, "isAtLeastAsGoodAs", WheelMatchLevel.class)
        .check(productionClasses);
  }

  @Test
  void letsOnlyTheGateDecidePassOrFail() {
    assertThat(productionClasses.get(Verdict.class).getConstructorCallsToSelf())
        .isNotEmpty()
        .allMatch(call -> call.getOriginOwner().isEquivalentTo(Gate.class));
  }

  @Test
  void keepsResultClassesIndependentOfTheMachine() {
    noClasses()
        .that()
        .resideInAnyPackage("..check.result", "..check.result.policy")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("..asaman.host..")
        .check(productionClasses);
  }

  @Test
  void keepsWheelComparisonIndependentOfBuildBackends() {
    noClasses()
        .that()
        .resideInAPackage("..check.compare.equivalence")
        .should()
        .dependOnClassesThat()
        .resideOutsideOfPackages(
            "java..", "..formats..", "..check.compare.filetree", "..check.compare.equivalence")
        .check(productionClasses);
  }

  /// Where an installer puts a file decides what may pass, so only `WheelPath` and
  /// `InstalledLayout` may parse it.
  @Test
  void namesDataDirectoryOnlyInTheWheelModel() throws IOException {
    Pattern dataDirectory = Pattern.compile("^(?!\\s*//).*[.(|]data(/|\\|dist-info)");
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.walk(SOURCE_ROOT)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.startsWith(SOURCE_ROOT.resolve("formats/wheel"))) {
          Files.readAllLines(file).stream()
              .filter(dataDirectory.asPredicate())
              .forEach(line -> lines.add(file + ": " + line.strip()));
        }
      }
    }
    assertThat(lines).isEmpty();
  }

  @Test
  void runsWheelChecksOnlyFromVerificationPipeline() {
    methods()
        .that()
        .haveFullNameMatching(
            ".*\\.(WheelToSdistQuickCheck\\.check|WheelRebuildResultProvider\\.check|LocallyBuiltWheelVerifier\\.verifyAll|GitRepositoryCheckRunner\\.check(Wheel|Sdists))\\(.+\\)")
        .should()
        .onlyBeCalled()
        .byClassesThat()
        .haveNameMatching(".*\\.(WheelVerificationPipeline|PublishedUpdateCheck)")
        .check(productionClasses);
  }

  /// The text, Markdown and SARIF formatters must only render a finished report. The JSON formatter
  /// is exempt, because it prints the complete verification results.
  @Test
  void keepsPassOrFailLogicOutOfReportFormatters() {
    noClasses()
        .that()
        .haveNameMatching(".*\\.report\\.Verification(ReportText|Markdown|Sarif).*")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("..check.result.policy")
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(WheelVerificationResult.class)
        .check(productionClasses);
  }

  @Test
  void requiresUniqueNamesForVerificationClasses() {
    Map<String, List<JavaClass>> classesByName =
        productionClasses.stream()
            .filter(JavaClass::isTopLevelClass)
            .filter(javaClass -> !javaClass.getSimpleName().equals("package-info"))
            .collect(Collectors.groupingBy(JavaClass::getSimpleName));
    assertThat(
            classesByName.values().stream()
                .filter(classesWithSameName -> classesWithSameName.size() > 1)
                .flatMap(List::stream))
        .noneMatch(javaClass ->
            javaClass
                .getPackageName()
                .matches(ROOT_PACKAGE + "\\.(?!formats|host|build|sync|cluster|generate).*"));
  }

  @Test
  void confinesServerLibrariesToServePackage() {
    noClasses()
        .that()
        .resideOutsideOfPackage(ROOT_PACKAGE + ".server..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.helidon..", "org.jdbi..", "org.flywaydb..", "com.zaxxer..", "gg.jte..")
        .because("the launcher loads them for asaman serve alone")
        .check(productionClasses);
  }

  @ParameterizedTest
  @CsvSource({"cluster, io.grpc..", "cluster, io.netty..", "machinecode, com.github.icedland.."})
  void confinesHeavyLibrariesToTheirFeature(String folder, String library) {
    noClasses()
        .that()
        .resideOutsideOfPackage(ROOT_PACKAGE + "." + folder + "..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .check(productionClasses);
  }

  @Test
  void forbidsLoggingFrameworks() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("java.util.logging..", "org.slf4j..", "org.apache.logging..")
        .because("what happens is a ProgressEvent, and what is wrong is a Problem")
        .check(productionClasses);
  }

  /// Returns the subfolders of a folder, in the order of its list in ARCHITECTURE.md.
  private static List<String> readFolderOrder(String folder) throws IOException {
    String prefix = "- `" + folder + "`: ";
    return Files.readAllLines(Path.of("ARCHITECTURE.md")).stream()
        .filter(line -> line.startsWith(prefix))
        .flatMap(line -> Stream.of(line.substring(prefix.length()).split(", ")))
        .toList();
  }

  /// Returns for each folder in the table of ARCHITECTURE.md all that it may use, and itself.
  private static Map<String, Set<String>> readAllowedFolders() throws IOException {
    List<String> rows =
        Files.readAllLines(Path.of("ARCHITECTURE.md")).stream()
            .dropWhile(line -> !line.equals("## The folders"))
            .skip(1)
            .takeWhile(line -> !line.startsWith("#"))
            .filter(line -> line.startsWith("| `"))
            .toList();
    Map<String, Set<String>> allowed = new HashMap<>();
    for (String row : rows.reversed()) {
      String folder = row.split("`")[1];
      Set<String> folders = new TreeSet<>(Set.of(folder));
      Pattern.compile("\\w+")
          .matcher(row.split("\\|")[3])
          .results()
          .forEach(name -> folders.addAll(allowed.get(name.group())));
      allowed.put(folder, folders);
    }
    return allowed;
  }

  private static Set<String> readImportedPackages(Path folder) throws IOException {
    Set<String> packages = new TreeSet<>();
    for (Path file : DirectoryLister.walk(folder)) {
      if (file.toString().endsWith(".java")) {
        IMPORT_PATTERN
            .matcher(Files.readString(file))
            .results()
            .forEach(match -> packages.add(match.group(1)));
      }
    }
    return packages;
  }

  private static String getFolderName(String packageName) {
    return packageName.split("\\.")[2];
  }

  private static boolean accessesStdinExitOrGetenv(JavaAccess<?> access) {
    return access.getTargetOwner().isEquivalentTo(System.class)
        && Set.of("in", "exit", "getenv").contains(access.getName());
  }
}
