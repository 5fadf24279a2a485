package org.asaman.engine.output;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.index.IndexOptions;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.request.OutputLayout;
import org.asaman.engine.request.Settings;
import org.asaman.engine.store.HostFiles;
import org.asaman.engine.store.Owners;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.RequirementLine;

/// Describes what a run reads on this machine, to tell whether any of it has changed.
public record RunInputs(BuildPlan plan, HostFiles files) {

  /// A text that changes with any input. It is empty if a change could go unnoticed.
  public Optional<String> state() {
    BuildRequest request = plan.request();
    Settings settings = request.settings();
    if (plan.system().root().isPresent()
        || request.bundle().isPresent()
        || !request.projects().isEmpty()
        || !settings.isolation()
        || settings.layout() != OutputLayout.WHEELS
        || !settings.toolchain().options().isEmpty()
        || !settings.repair().isNone()) {
      return Optional.empty();
    }
    List<String> state = new ArrayList<>();
    state.add("on " + LocalDate.now(ZoneOffset.UTC)); // some answers of an index hold for a day
    try {
      for (RequirementsInput input : plan.inputs()) {
        for (RequirementLine line : input.lines()) {
          if (!line.isFixed()) {
            return Optional.empty();
          }
          state.add(line.target() + " " + line.hashes() + " " + line.configSettings());
        }
        state.addAll(contents(input.read()));
        state.add(input.installer().state());
      }
      if (!request.sources().isEmpty()) {
        InstallerConfig ofSdists = plan.packages().getLast().installer();
        state.add("sdists " + ofSdists.state());
        state.addAll(contents(request.sources()));
        state.addAll(contents(RequirementsInput.files(ofSdists.config())));
      }
      for (URI link : plan.index().findLinks()) {
        Optional<String> listing = listing(link);
        if (listing.isEmpty()) {
          return Optional.empty();
        }
        state.add(listing.get());
      }
    } catch (IOException | AsamanException _) {
      return Optional.empty(); // the full run reports it, if it needs that file
    }
    return Optional.of(String.join("\n", state));
  }

  private List<String> contents(List<Path> paths) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Path file : paths) {
      lines.add(file + " " + (Files.exists(file) ? files.digest(file) : "not found"));
    }
    return lines;
  }

  /// Identifies the files of a local folder without reading them: a run may need few of many. A
  /// page has no listing, because its links can lead anywhere.
  private static Optional<String> listing(URI link) throws IOException {
    Path folder = IndexOptions.folder(link).orElse(null);
    if (folder == null) {
      return Optional.empty();
    }
    StringBuilder listing = new StringBuilder("find-links");
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path file : entries.filter(Files::isRegularFile).sorted().toList()) {
        Owners.require(file, folder);
        Optional<Digest> identity = HostFiles.identity(file);
        if (identity.isEmpty()) {
          return Optional.empty();
        }
        listing.append(' ').append(identity.get().hash());
      }
    }
    return Optional.of(listing.toString());
  }
}
