package org.asaman.engine.build.output;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelSummary;
import org.asaman.formats.wheel.WheelSummaryComparison;

/// Compares the contents of a built wheel with the published wheel. It warns about lost entry
/// points, lost requirements and another version, and finds the code that the build has generated.
public final class WheelContentCheck {
  private static final int MAX_LISTED_NAMES = 8;
  private static final int MAX_NAME_LENGTH = 100;

  private final List<WheelOmission> entryPointOmissions = new CopyOnWriteArrayList<>();
  private final List<WheelOmission> requirementOmissions = new CopyOnWriteArrayList<>();
  private final List<Message> versionWarnings = new CopyOnWriteArrayList<>();
  private final DiskCacheStore store;
  private final TargetSystem system;
  private final PublishedWheelLister publishedWheels;

  public WheelContentCheck(
      DiskCacheStore store, TargetSystem system, PublishedWheelLister publishedWheels) {
    this.store = store;
    this.system = system;
    this.publishedWheels = publishedWheels;
  }

  /// Collects the differences for [#groupedWarnings].
  ///
  /// @return the Python files of a pure wheel that match neither the published wheel nor the sdist.
  ///   Nobody has run that code yet, so the caller should import it
  List<String> check(BuiltWheel wheel) {
    WheelSummary published = publishedWheels.list(wheel.source());
    if (published.files().isEmpty()) {
      return List.of();
    }
    Path file = store.verifiedPath(wheel.digest());
    WheelSummaryComparison comparison =
        new WheelSummaryComparison(WheelSummary.read(file).orElseThrow(), published);
    addOmission(entryPointOmissions, wheel, comparison.lostEntryPoints());
    addOmission(
        requirementOmissions,
        wheel,
        comparison.lostRequirements(wheel.release().name(), system.python().markers()));
    SortedMap<String, Optional<String>> changedFiles = comparison.changedFiles();
    new ReportedVersionCheck(
            wheel.source().version(), () -> publishedWheels.download(wheel.source()))
        .findMismatch(WheelName.parse(wheel.fileName()), file, changedFiles)
        .ifPresent(cause -> versionWarnings.add(versionWarning(wheel, cause)));
    return wheel.pure() ? findGeneratedModules(wheel, changedFiles.keySet()) : List.of();
  }

  private void addOmission(List<WheelOmission> omissions, BuiltWheel wheel, List<String> names) {
    if (!names.isEmpty()) {
      omissions.add(
          new WheelOmission(
              wheel.subject(),
              ProblemFormatter.abbreviateList(
                  names.stream()
                      .map(name -> DisplayTextSanitizer.truncate(name, MAX_NAME_LENGTH))
                      .toList(),
                  MAX_LISTED_NAMES),
              Message.of(
                  "the build does not declare them, perhaps because the sdist lacks a file",
                  system.buildStrategy().onlyBinaryHint(wheel.release().name()),
                  Hint.of("or declare them with the package's `patches` setting"))));
    }
  }

  private Message versionWarning(BuiltWheel wheel, String cause) {
    return Message.of("the built wheel reports another version than the published wheel")
        .at(wheel.subject())
        .withCause(cause)
        .withHints(
            system.buildStrategy().onlyBinaryHint(wheel.release().name()),
            Hint.of("or state the version with the package's `patches` setting"));
  }

  private List<String> findGeneratedModules(BuiltWheel wheel, Set<String> changedPaths) {
    if (changedPaths.stream().noneMatch(path -> path.endsWith(".py"))) {
      return List.of();
    }
    SourcePackage.SdistFile sdist = wheel.source().sdist();
    Set<String> sdistHashes =
        SdistFileListing.read(sdist.fileName(), sdist.digest(), store).hashes();
    Path file = store.verifiedPath(wheel.digest());
    List<String> paths = new ArrayList<>();
    try (ZipArchive archive = ZipArchive.open(file, ArchiveLimits.DEFAULT)) {
      for (ZipMember member : archive.members()) {
        if (member.name().endsWith(".py") && changedPaths.contains(member.name())) {
          try (InputStream in = archive.read(member)) {
            if (!sdistHashes.contains(
                Digest.copyAndHash(in, OutputStream.nullOutputStream()).hash())) {
              paths.add(member.name());
            }
          }
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
    return paths;
  }

  List<Message> groupedWarnings() {
    return Stream.of(
            WheelOmission.groupByCause(entryPointOmissions, "entry points"),
            WheelOmission.groupByCause(requirementOmissions, "requirements"),
            versionWarnings.stream().distinct().sorted(Comparator.comparing(Message::summary)))
        .flatMap(Function.identity())
        .toList();
  }
}
