package org.asaman.engine.hermetic;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.store.Store;
import org.asaman.engine.toolchain.CondaForge;
import org.asaman.engine.toolchain.CondaPackage;
import org.asaman.engine.toolchain.PackagePins;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Chooses what the hermetic build of one package gets. No other package has a say in it.
///
/// @param shared the packages that all builds get
/// @param index of the source distributions, and of the wheels beside them
/// @param refresh whether earlier answers of conda-forge are ignored
public record PinChooser(
    Store store,
    CondaForge channel,
    PinnedToolchain shared,
    PackageIndex index,
    Map<String, String> markers,
    boolean refresh) {

  public PackagePins of(SourcePackage source) {
    SourceNeeds needs = new SourceNeeds(source, store);
    CondaRequirements wanted = new CondaRequirements(source, needs, markers);
    List<String> tools = new ArrayList<>(wanted.git());
    List<String> added = wanted.added();
    boolean compiles =
        publishesMachineCode(source)
            .orElseGet(() ->
                needs.hasNativeCode()
                    || !needs.speedUps().isEmpty()
                    || needs.external(markers).isPresent());
    if (!compiles && added.isEmpty()) {
      return tools.isEmpty()
          ? PackagePins.NONE
          : new PackagePins(resolve(source, tools, List.of()), List.of());
    }
    tools.addAll(wanted.compilers(shared.spec()));
    tools.addAll(added);
    return new PackagePins(
        resolve(source, tools, wanted.found(channel::libraries)),
        compiles ? needs.speedUps() : List.of());
  }

  /// Whether the release has a wheel for some platform; empty if it has no wheel at all.
  private Optional<Boolean> publishesMachineCode(SourcePackage source) {
    if (source.kind() != SourcePackage.Kind.ARCHIVE) {
      return Optional.empty();
    }
    List<String> files =
        index.project(source.name()).stream()
            .flatMap(project -> project.files().stream())
            .filter(file -> file.version(source.name()).equals(Optional.of(source.version())))
            .map(DistributionFile::filename)
            .toList();
    List<String> wheels = files.stream().filter(name -> name.endsWith(".whl")).toList();
    return wheels.isEmpty() || !files.contains(source.sdist().fileName())
        ? Optional.empty()
        : Optional.of(wheels.stream().anyMatch(name -> !name.endsWith("-any.whl")));
  }

  /// The versions that conda-forge built with are known to work, but may not fit today's Python.
  private List<CondaPackage> resolve(SourcePackage source, List<String> tools, List<String> found) {
    try {
      return channel.resolve(
          shared, Stream.concat(tools.stream(), found.stream()).toList(), refresh);
    } catch (AsamanException e) {
      if (!(e.problem() instanceof Problem.NotFound missing)) {
        throw e;
      }
      List<String> anyVersion = found.stream().map(CondaPackage::nameIn).toList();
      if (!anyVersion.equals(found)) {
        return resolve(source, tools, anyVersion);
      }
      throw new AsamanException(
          new Problem.NotFound(
              source.subject() + ": its compilers and libraries",
              missing.where(),
              "correct the setting 'libraries' of the package, where \"!NAME\" leaves one out"),
          e);
    }
  }
}
