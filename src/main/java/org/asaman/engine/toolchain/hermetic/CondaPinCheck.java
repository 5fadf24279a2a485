package org.asaman.engine.toolchain.hermetic;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.CondaRequirement;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;

/// Refuses switches and packages of conda-forge that are pinned for a source, and that neither it
/// nor the user's settings ask for. It also refuses pins that break the setting `libraries`.
public final class CondaPinCheck {
  private final CacheStore store;
  private final CondaToolchainProvider channel;
  private final Map<String, String> markers;

  /// After one failure, no other package of a build waits for the channel.
  private boolean unreached;

  public CondaPinCheck(CacheStore store, CondaToolchainProvider channel, Map<String, String> markers) {
    this.store = store;
    this.channel = channel;
    this.markers = markers;
  }

  /// One source at a time, as most have the same packages. `asaman bundle` has checked those of a
  /// bundle.
  ///
  /// @param pinned all packages that its build gets
  public synchronized void require(
      PinFile file, SourcePackage source, PinnedToolchain pinned, ProgressListener listener) {
    NativeDependencyScanner needs = new NativeDependencyScanner(source, store);
    for (String name : source.pins().switches()) {
      if (!needs.speedUps().contains(name)) {
        throw file.refuse(source.subject() + ": its source has no switch " + name);
      }
    }
    if (file.kind() == PinFile.Kind.BUNDLE) {
      return;
    }
    CondaRequirementCollector wanted = new CondaRequirementCollector(source, needs, markers);
    boolean isLock = file.kind() != PinFile.Kind.RECORD_OR_RECIPE;
    if (isLock && pinned.spec().isHermetic()) {
      List<String> unmet = channel.unmet(pinned, wanted.added());
      if (!unmet.isEmpty()) {
        throw file.refuse(
            source.subject()
                + ": the setting 'libraries' requires "
                + ProblemFormatter.some(unmet, 10)
                + ", which no pin meets");
      }
    }
    if (unreached) {
      return;
    }
    List<CondaPackage> extra;
    try {
      extra =
          unneeded(file, wanted, pinned, CachePolicy.USE).isEmpty()
              ? List.of()
              : unneeded(file, wanted, pinned, CachePolicy.REFRESH);
      if (extra.isEmpty() && isLock) {
        requireBounds(file, wanted, pinned);
      }
    } catch (AsamanException e) {
      if (file.strict() || !(e.problem() instanceof Problem.IndexFailed)) {
        throw e;
      }
      unreached = true;
      listener.on(new ProgressEvent.Provisional());
      listener.warn(
          file.path()
              + ": conda-forge's index does not answer, so nothing confirms that the builds need all pinned packages; to check that, build once with that index");
      return;
    }
    if (!extra.isEmpty()) {
      throw file.refuse(
          source.subject()
              + ": no requirement and no setting leads to conda-forge's "
              + ProblemFormatter.some(extra.stream().map(CondaPackage::subject).toList(), 10));
    }
  }

  /// Checks the files of the build's root against the versions in the setting `libraries`. Only a
  /// verification checks Python and the compilers too, as every build would have to wait here for
  /// their download.
  private void requireBounds(PinFile file, CondaRequirementCollector wanted, PinnedToolchain pinned) {
    ToolchainSpec spec = pinned.spec();
    List<CondaRequirement> bounds = new ArrayList<>(spec.isHermetic() ? wanted.added() : List.of());
    if (file.strict()) {
      // The reader checks the version of glibc, whose `iconv` another package may honestly replace.
      spec.versions().keySet().stream()
          .filter(component -> component != ToolchainSpec.Component.SYSROOT)
          .filter(component -> component != ToolchainSpec.Component.RUST || wanted.needsRust())
          .map(spec::requirement)
          .map(CondaRequirement.Kind.TOOL::of)
          .forEach(bounds::add);
    }
    bounds.removeIf(request -> request.bound().isBlank());
    List<String> violations = bounds.isEmpty() ? List.of() : channel.violations(pinned, bounds);
    if (!violations.isEmpty()) {
      throw file.refuse(
          wanted.source().subject() + ": conda-forge's " + ProblemFormatter.some(violations, 3));
    }
  }

  /// Reads the source, and asks for the project's libraries, only while packages are left to
  /// explain.
  private List<CondaPackage> unneeded(
      PinFile file, CondaRequirementCollector wanted, PinnedToolchain pinned, CachePolicy cachePolicy) {
    // A record does not say whether its sdist came from a project folder.
    Set<CondaRequirement> all =
        new HashSet<>(
            tools(
                file.kind() == PinFile.Kind.RECORD_OR_RECIPE && pinned.spec().isHermetic()
                    ? List.of("git")
                    : wanted.git()));
    List<CondaPackage> left = channel.unneeded(pinned, all, cachePolicy);
    if (left.isEmpty() || !pinned.spec().isHermetic()) {
      return left;
    }
    all.addAll(tools(wanted.compilers(pinned.spec())));
    List<CondaRequirement> libraries = new ArrayList<>(wanted.added());
    all.addAll(libraries);
    if (!channel.unneeded(pinned, all, CachePolicy.USE).isEmpty()) {
      Function<Release, List<String>> ofChannel =
          release -> channel.librariesOfAnyRelease(release.name(), cachePolicy);
      libraries.addAll(wanted.allCandidates(ofChannel));
      all.addAll(libraries);
      if (pinned.spec().rules().allowsUnmappedLibraries()) {
        all.addAll(wanted.unmapped(ofChannel));
      }
    }
    // Only the pkg-config files of explained packages count, or a package could ask for itself.
    do {
      left = channel.unneeded(pinned, all, CachePolicy.USE);
    } while (!left.isEmpty()
        && all.addAll(
            wanted.providers(
                new LibraryCompatibilityCheck(channel.contents(pinned.without(left))).required(libraries))));
    return left;
  }

  static List<CondaRequirement> tools(List<String> requirements) {
    return requirements.stream().map(CondaRequirement.Kind.TOOL::of).toList();
  }
}
