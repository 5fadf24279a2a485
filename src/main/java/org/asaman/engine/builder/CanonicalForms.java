package org.asaman.engine.builder;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.frontend.Backend;
import org.asaman.engine.repair.Repaired;
import org.asaman.engine.store.Store;
import org.asaman.formats.archive.Limits;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.CanonicalWheel;
import org.asaman.formats.wheel.Change;
import org.asaman.formats.wheel.Wheel;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// The canonical forms of the wheels that backends wrote, remembered so that each is checked and
/// written once.
public record CanonicalForms(Store store, long epoch) {
  private static final JsonMapper JSON = JsonMapper.shared();

  public record Form(Digest digest, boolean pure, List<Change> changes, List<String> remarks) {}

  /// Checks the wheel against itself and the request, and gives its canonical form.
  public Form of(SourcePackage source, Backend.Built built) {
    Digest key = key(source, built);
    Optional<Form> remembered = store.cached(key).flatMap(CanonicalForms::read);
    if (remembered.isPresent() && store.has(remembered.get().digest())) {
      return remembered.get();
    }
    Form form = make(source, built);
    store.cache(key, JSON.writeValueAsBytes(form));
    return form;
  }

  /// A repaired wheel, checked and written canonically.
  public Backend.Built written(SourcePackage source, Repaired repaired) {
    return new Backend.Built(repaired.wheel().fileName(), of(source, repaired.wheel()).digest());
  }

  private Digest key(SourcePackage source, Backend.Built built) {
    return Digest.ofUtf8(
        String.join(
            "\n",
            "canonical wheel 3",
            built.wheel().toString(),
            built.fileName(),
            source.subject(),
            Long.toString(epoch)));
  }

  private static Optional<Form> read(byte[] bytes) {
    try {
      return Optional.of(JSON.readValue(new String(bytes, StandardCharsets.UTF_8), Form.class));
    } catch (JacksonException _) {
      return Optional.empty(); // of another version of this program
    }
  }

  private Form make(SourcePackage source, Backend.Built built) {
    Path folder = store.temporaryFolder("wheel");
    Path raw = folder.resolve(built.fileName());
    try {
      store.place(built.wheel(), raw, false);
      try (Wheel wheel = Wheel.openToRewrite(raw, Limits.DEFAULT)) {
        wheel.checkRequested(source.name(), source.version());
        CanonicalWheel canonical = CanonicalWheel.write(wheel, folder.resolve("canonical"), epoch);
        return new Form(
            store.putFile(canonical.file()), wheel.isPure(), canonical.changes(), wheel.remarks());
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
