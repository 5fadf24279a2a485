package org.asaman.engine.build.wheel;

import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.asaman.engine.buildenv.resolver.BestWheelSelector;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.index.PinnedFileCheck;
import org.asaman.engine.plan.PublishedWheelPlan;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;

/// Fetches the wheels that `only-binary` asks for, and checks them against the hashes of their
/// lines.
public record PublishedWheelDownloader(
    SourceFetcher sources, PinnedFileCheck listed, Interpreter interpreter, ProgressListener listener) {

  /// Brings them into the store, and describes them as a lock does.
  public List<DistributionFile> fetchAll(List<PublishedWheelPlan> wanted) throws InterruptedException {
    List<ValueOrProblem<DistributionFile>> results = fetchEach(wanted);
    ValueOrProblem.requireAll(results.stream());
    return results.stream().flatMap(result -> result.value().stream()).toList();
  }

  /// The same, where a failure stops only its own wheel.
  public List<ValueOrProblem<DistributionFile>> fetchEach(List<PublishedWheelPlan> wanted)
      throws InterruptedException {
    return ParallelTasks.fetch(
        wanted, one -> ValueOrProblem.of(one.subject(), listener, () -> fetch(one)));
  }

  public DistributionFile fetch(PublishedWheelPlan wanted) {
    RequirementLine line = wanted.line();
    ProjectName name = line.project().orElseThrow();
    try {
      DistributionFile file =
          choose(line, wanted.locked().map(List::of).orElseGet(() -> offered(line)));
      Digest content =
          file.content()
              .filter(sources.store()::has)
              .orElseGet(() ->
                  sources
                      .index()
                      .downloadKnown(
                          name,
                          line.target() instanceof RequirementTarget.Url url ? file.at(url.uri()) : file,
                          sources.store()));
      FileHasher.check(file.filename(), sources.store().path(content), line.hashesOf(file.filename()));
      if (line.hashes().isEmpty()
          && line.target() instanceof RequirementTarget.ArchivePath own
          && Files.exists(own.path())) {
        FileHasher.check(own.path().toString(), own.path(), List.of(Hash.sha256(content.hash())));
      }
      if (wanted.locked().isPresent()
          && line.hashes().isEmpty()
          && line.target() instanceof RequirementTarget.Named) {
        listed.require(
            new PinnedFileCheck.Pin(
                wanted.lock().orElseThrow(),
                WheelName.parse(file.filename()).release(),
                file.filename(),
                content,
                Optional.of(file.url())));
      }
      return new DistributionFile(
          file.filename(),
          IndexClient.place(file.url()),
          List.of(Hash.sha256(content.hash())),
          file.uploadTime(),
          OptionalLong.of(content.size()));
    } catch (AsamanException e) {
      throw new AsamanException(wanted.asSource().located(e.problem()), e);
    }
  }

  private List<DistributionFile> offered(RequirementLine line) {
    return switch (line.target()) {
      case RequirementTarget.Named(Requirement named) -> {
        sources.index().refuseQuarantined(named.name());
        yield sources.index().files(named.name()).stream()
            .filter(file ->
                named.specifier().pin().isPresent()
                    || (file.yanked().isEmpty()
                        && file.isFor(Version.parse(interpreter.version()))))
            .toList();
      }
      case RequirementTarget.Url url -> List.of(DistributionFile.of(url.uri()));
      case RequirementTarget.ArchivePath path -> List.of(DistributionFile.of(path.path().toUri()));
      case RequirementTarget.Git _, RequirementTarget.NoArchive _ -> List.of();
    };
  }

  private DistributionFile choose(RequirementLine line, List<DistributionFile> files) {
    ProjectName name = line.project().orElseThrow();
    BestWheelSelector choice = new BestWheelSelector(interpreter::tags);
    List<DistributionFile> permitted =
        files.stream().filter(choice::isCompatible).filter(file -> file.isPermittedBy(line)).toList();
    List<Version> versions =
        permitted.stream()
            .flatMap(file -> file.version(name).stream())
            .filter(line.target()::allows)
            .toList();
    return SpecifierSet.ANY
        .pick(versions, sources.prereleases().apply(name))
        .flatMap(version -> choice.select(new Release(name, version), permitted))
        .orElseThrow(() ->
            AsamanException.notFound(
                "a wheel of "
                    + line.target()
                    + " for this Python"
                    + (line.hashes().isEmpty() ? "" : " with a listed hash"),
                sources.index().places(),
                "check the hashes, or take " + name + " out of only-binary"));
  }
}
