package org.asaman.check.buildsystem;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.python.PythonToken;
import org.asaman.formats.python.PythonTokenizer;
import org.asaman.formats.wheel.TestFiles;

/// Predicts the wheel that meson-python would build, by scanning the `meson.build` files. The
/// prediction misses files whose names are computed at build time.
final class MesonBackendSimulator implements BuildBackendSimulator {
  private static final Set<String> COMPILING_FUNCTIONS =
      Set.of(
          "extension_module",
          "executable",
          "library",
          "shared_library",
          "shared_module",
          "static_library",
          "subproject");
  private static final String BUILD_FILE_NAME = "meson.build";
  private static final int MAX_ARGUMENTS = 5000;

  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    ProjectFileReader projectFiles = context.projectFiles();
    PredictedWheelContents predictedContents = context.predictedContents();
    predictedContents.markIncomplete();
    context.buildScripts().addEntryScript(BUILD_FILE_NAME);
    PythonPackageAutoDiscovery.addDiscoveredPackages(context);
    Map<String, PredictedWheelContents.PredictedFile> guessedWheelFiles =
        new TreeMap<>(predictedContents.files());
    predictedContents.removeIf((_, _) -> true);
    projectFiles.tree.prefetch(
        projectFiles.tree.paths().stream()
            .filter(path -> ArchiveMemberPaths.fileName(path).equals(BUILD_FILE_NAME))
            .toList());
    Set<String> listedSources = new HashSet<>();
    Set<String> visitedScripts = new HashSet<>();
    Deque<MesonBuildFile> pendingScripts =
        new ArrayDeque<>(List.of(new MesonBuildFile(BUILD_FILE_NAME, false)));
    while (!pendingScripts.isEmpty()) {
      MesonBuildFile script = pendingScripts.pop();
      if (!projectFiles.hasFile(script.path()) || !visitedScripts.add(script.path())) {
        continue;
      }
      context.buildScripts().addHelperScript(script.path());
      try {
        pendingScripts.addAll(analyzeBuildFile(context, script, guessedWheelFiles, listedSources));
      } catch (IllegalArgumentException _) {
        predictedContents.nativeBinaries.inferFromNativeSources(projectFiles);
        pendingScripts.addAll(script.listSubdirectoryBuildFiles(projectFiles));
      }
    }
    // A directory without its own `meson.build` is installed either completely or not at all.
    guessedWheelFiles.forEach((path, entry) -> {
      if (!listedSources.contains(entry.sourcePath())) {
        boolean directoryHasBuildFile =
            projectFiles.hasFile(
                ArchiveMemberPaths.parentDirectory(entry.sourcePath()) + BUILD_FILE_NAME);
        predictedContents.addFile(
            path,
            entry.sourcePath(),
            directoryHasBuildFile
                    || entry.presence() == PredictedWheelContents.ExpectedPresence.OPTIONAL
                ? PredictedWheelContents.ExpectedPresence.OPTIONAL
                : PredictedWheelContents.ExpectedPresence.WITH_FOLDER);
      }
    });
    CythonAndMypycModuleFinder.markCythonModules(context);
    return context.readProjectTable();
  }

  @Override
  public List<Hint> hintsToExclude(BuildSimulationContext context, UnwantedFolder folder) {
    // The sdist is made with `git archive`.
    return folder.exportedFiles(context).isEmpty()
        ? List.of()
        : List.of(folder.lineHint(".gitattributes", "/" + folder.path() + " export-ignore"));
  }

  /// A `meson.build` file to analyze.
  ///
  /// @param isConditional true if the file is included from inside an `if` block, so a build may
  ///   skip it
  private record MesonBuildFile(String path, boolean isConditional) {
    List<MesonBuildFile> listSubdirectoryBuildFiles(ProjectFileReader projectFiles) {
      return projectFiles.listChildren(ArchiveMemberPaths.parentDirectory(path)).stream()
          .map(directory -> new MesonBuildFile(directory + "/" + BUILD_FILE_NAME, isConditional))
          .toList();
    }
  }

  /// Returns the `subdir:` argument (the install directory) of a Meson call, if the argument is a
  /// string literal.
  private static Optional<String> findSubdirArgument(List<PythonToken> callTokens) {
    int subdirIndex = callTokens.indexOf(new PythonToken(PythonToken.Kind.NAME, "subdir"));
    return subdirIndex >= 0
            && subdirIndex + 3 < callTokens.size()
            && callTokens.get(subdirIndex + 2).kind() == PythonToken.Kind.STRING
            && (callTokens.get(subdirIndex + 3).is(",") || callTokens.get(subdirIndex + 3).is(")"))
        ? Optional.of(callTokens.get(subdirIndex + 2).text())
        : Optional.empty();
  }

  /// Adds the files that one `meson.build` installs or compiles to the predicted wheel.
  ///
  /// @param guessedWheelFiles an initial guess at the wheel's files, based on the project's
  ///   directory layout
  /// @param listedSources collects the paths passed to `install_sources()`
  /// @return the nested `meson.build` files to analyze next
  private static List<MesonBuildFile> analyzeBuildFile(
      BuildSimulationContext context,
      MesonBuildFile buildFile,
      Map<String, PredictedWheelContents.PredictedFile> guessedWheelFiles,
      Set<String> listedSources) {
    ProjectFileReader projectFiles = context.projectFiles();
    PredictedWheelContents predictedContents = context.predictedContents();
    String scriptPath = buildFile.path();
    String scriptDirectory = ArchiveMemberPaths.parentDirectory(scriptPath);
    List<PythonToken> tokens = PythonTokenizer.tokenize(projectFiles.readText(scriptPath));
    List<MesonBuildFile> nestedBuildFiles = new ArrayList<>();
    Map<String, List<String>> listVariables = new HashMap<>();
    int initialDepth = buildFile.isConditional() ? 1 : 0;
    int conditionDepth = initialDepth;
    for (int i = 0; i + 2 < tokens.size(); i++) {
      PythonToken token = tokens.get(i);
      conditionDepth += token.is("if") ? 1 : token.is("endif") ? -1 : 0;
      boolean isAssignment = token.kind() == PythonToken.Kind.NAME && tokens.get(i + 1).is("=");
      if (isAssignment || (tokens.get(i + 1).is("+=") && conditionDepth == initialDepth)) {
        // The value of `name += ...` includes the variable itself.
        List<PythonToken> value =
            readRestOfStatement(projectFiles, tokens, isAssignment ? i + 2 : i);
        listVariables.put(token.text(), resolveStrings(projectFiles, value, listVariables));
      } else if (token.is("subdir") && tokens.get(i + 1).is("(")) {
        PythonToken directoryToken = tokens.get(i + 2);
        if (directoryToken.kind() == PythonToken.Kind.STRING) {
          String path =
              ArchiveMemberPaths.join(scriptDirectory + directoryToken.text(), BUILD_FILE_NAME);
          nestedBuildFiles.add(new MesonBuildFile(path, conditionDepth > 0));
        } else {
          nestedBuildFiles.addAll(buildFile.listSubdirectoryBuildFiles(projectFiles));
        }
      } else if (tokens.get(i + 1).is("(") && COMPILING_FUNCTIONS.contains(token.text())) {
        predictedContents.nativeBinaries.mayHaveUnknownBinaries |=
            !TestFiles.isTestOrSample(scriptPath);
        PythonToken nameToken = tokens.get(i + 2);
        if (token.is("extension_module") && nameToken.kind() == PythonToken.Kind.STRING) {
          findSubdirArgument(readRestOfStatement(projectFiles, tokens, i + 2))
              .ifPresent(directory ->
                  predictedContents.nativeBinaries.extensionModules.add(
                      ArchiveMemberPaths.join(directory, nameToken.text())));
        }
      } else if (token.is("install_sources") && !TestFiles.isTestOrSample(scriptPath)) {
        List<PythonToken> callTokens = readRestOfStatement(projectFiles, tokens, i + 2);
        int firstColonIndex = callTokens.indexOf(new PythonToken(PythonToken.Kind.OPERATOR, ":"));
        Optional<String> installDirectory =
            findSubdirArgument(callTokens)
                .filter(
                    _ -> callTokens.stream().noneMatch(callToken -> callToken.is("preserve_path")));
        for (String name :
            resolveStrings(
                projectFiles,
                firstColonIndex < 0 ? callTokens : callTokens.subList(0, firstColonIndex),
                listVariables)) {
          String source = ArchiveMemberPaths.join(scriptDirectory, name);
          // If the install directory is unknown, derive the wheel path from the source path. Such a
          // path counts only if it is in `guessedWheelFiles`.
          String wheelPath =
              installDirectory
                  .map(directory ->
                      ArchiveMemberPaths.join(directory, ArchiveMemberPaths.fileName(name)))
                  .orElse(source.replaceFirst("^(src|lib|python)/", ""));
          if (projectFiles.hasFile(source)
              && (installDirectory.isPresent() || guessedWheelFiles.containsKey(wheelPath))) {
            listedSources.add(source);
            predictedContents.addFile(
                wheelPath,
                source,
                conditionDepth > initialDepth || !source.endsWith(".py")
                    ? PredictedWheelContents.ExpectedPresence.OPTIONAL
                    : buildFile.isConditional()
                        ? PredictedWheelContents.ExpectedPresence.WITH_FOLDER
                        : PredictedWheelContents.ExpectedPresence.ALWAYS);
          }
        }
      }
    }
    return nestedBuildFiles;
  }

  private static List<PythonToken> readRestOfStatement(
      ProjectFileReader projectFiles, List<PythonToken> tokens, int start) {
    List<PythonToken> statementTokens =
        tokens.subList(start, tokens.size()).stream()
            .takeWhile(token -> token.kind() != PythonToken.Kind.NEWLINE)
            .toList();
    projectFiles.consumeSteps(100L * statementTokens.size());
    return statementTokens;
  }

  private static List<String> resolveStrings(
      ProjectFileReader projectFiles,
      List<PythonToken> tokens,
      Map<String, List<String>> listVariables) {
    List<String> strings =
        tokens.stream()
            .flatMap(token ->
                token.kind() == PythonToken.Kind.STRING
                    ? Stream.of(token.text())
                    : listVariables.getOrDefault(token.text(), List.of()).stream())
            .limit(MAX_ARGUMENTS)
            .toList();
    projectFiles.consumeSteps(1000L * strings.size());
    return strings;
  }
}
