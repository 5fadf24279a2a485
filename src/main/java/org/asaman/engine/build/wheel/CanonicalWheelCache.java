package org.asaman.engine.build.wheel;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.source.sdist.SdistListing;
import org.asaman.engine.host.cache.JsonCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.BuildTag;
import org.asaman.formats.wheel.CanonicalWheel;
import org.asaman.formats.wheel.CanonicalizationChange;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelName;

/// The canonical forms of the wheels that backends wrote, remembered so that each is checked and
/// written once.
public record CanonicalWheelCache(CacheStore store, long epoch) {

  /// A checked wheel in canonical form.
  ///
  /// @param compiled the files with machine code that its build made
  /// @param copied those that its sdist already has
  public record Form(
      String fileName,
      Digest digest,
      boolean pure,
      List<CanonicalizationChange> changes,
      List<String> remarks,
      List<String> compiled,
      List<String> copied) {
    BackendResponse.Built wheel() {
      return new BackendResponse.Built(fileName, digest);
    }
  }

  /// Checks the wheel against itself and the request, and gives its canonical form.
  public Form of(SourcePackage source, BackendResponse.Built built) {
    Digest key = key(source, built);
    return JsonCache.find(store, key, Form.class)
        .filter(form -> store.has(form.digest()))
        .orElseGet(() -> JsonCache.keep(store, key, make(source, built)));
  }

  /// Returns a finished wheel with the build tag that its content gives, for `build-tag = "auto"`.
  public BackendResponse.Built withAutoBuildTag(BackendResponse.Built plain) {
    WheelName name = WheelName.parse(plain.fileName());
    BuildTag tag = BuildTag.automatic(name, plain.wheel());
    Digest key =
        Digest.ofLines(
            "tagged wheel 1", plain.wheel().toString(), plain.fileName(), Long.toString(epoch));
    Digest tagged = store.cachedDigest(key).filter(store::has).orElse(null);
    if (tagged == null) {
      tagged = withTag(plain, tag);
      store.cache(key, tagged);
    }
    return new BackendResponse.Built(name.with(tag).fileName(), tagged);
  }

  private Digest withTag(BackendResponse.Built plain, BuildTag tag) {
    Path folder = store.temporaryFolder("wheel");
    try (ValidatedWheel wheel =
        ValidatedWheel.open(store.withName(plain.wheel(), plain.fileName()), ArchiveLimits.DEFAULT)) {
      return store.putFile(CanonicalWheel.write(wheel, folder, epoch, Optional.of(tag)).file());
    } finally {
      store.discard(folder);
    }
  }

  private Digest key(SourcePackage source, BackendResponse.Built built) {
    return Digest.ofLines(
        "canonical wheel 4",
        source.sdist().digest().toString(),
        source.config().get(PackageSettings.BUILD_TAG).toString(),
        built.wheel().toString(),
        built.fileName(),
        source.subject(),
        Long.toString(epoch));
  }

  private Form make(SourcePackage source, BackendResponse.Built built) {
    Path folder = store.temporaryFolder("wheel");
    Path raw = folder.resolve(built.fileName());
    try {
      store.place(built.wheel(), raw);
      try (ValidatedWheel wheel = ValidatedWheel.openToRewrite(raw, ArchiveLimits.DEFAULT)) {
        wheel.checkRequested(source.name(), source.version());
        CanonicalWheel canonical =
            CanonicalWheel.write(
                wheel,
                folder.resolve("canonical"),
                epoch,
                source.config().get(PackageSettings.BUILD_TAG));
        Map<String, Digest> code = wheel.machineCode();
        Set<String> given =
            code.isEmpty() || source.isFolder()
                ? Set.of()
                : SdistListing.read(source.sdist().fileName(), source.sdist().digest(), store)
                    .files()
                    .values()
                    .stream()
                    .map(SdistListing.Member::sha256)
                    .collect(Collectors.toSet());
        List<String> copied =
            code.entrySet().stream()
                .filter(file -> given.contains(file.getValue().hash()))
                .map(Map.Entry::getKey)
                .toList();
        copied.forEach(code::remove);
        return new Form(
            String.valueOf(canonical.file().getFileName()),
            store.putFile(canonical.file()),
            wheel.isPure(),
            canonical.changes(),
            wheel.remarks(),
            List.copyOf(code.keySet()),
            copied);
      }
    } catch (AsamanException e) {
      throw named(e, folder, source);
    } catch (IOException e) {
      throw AsamanException.badFile(raw, "cannot be written", e, "");
    } finally {
      store.discard(folder);
    }
  }

  /// A refused wheel by its package and file name; the temporary folder means nothing to anyone.
  private static AsamanException named(AsamanException e, Path folder, SourcePackage source) {
    return new AsamanException(named(e.problem(), folder + "/", source.subject()), e);
  }

  private static Problem named(Problem problem, String folder, String subject) {
    return switch (problem) {
      case Problem.BadWheel(String wheel, String member, String what) ->
          new Problem.BadWheel(subject + ": " + wheel.replace(folder, ""), member, what);
      case Problem.Several(List<Problem> problems) ->
          new Problem.Several(problems.stream().map(p -> named(p, folder, subject)).toList());
      default -> problem;
    };
  }
}
