package org.asaman.build.steps.loadtest;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.requirements.ProjectName;

/// Provides the error and hints for a package, such as uWSGI, whose executable embeds Python. The
/// executable works only with the Python that built it, so a hermetic build of it fails the import
/// test.
///
/// @param python the version to build for, such as `3.14`
public record EmbeddedPythonAdvisor(SourcePackage source, String python) {
  /// The packages that are known to embed Python, each with the command that starts it in the
  /// application's virtual environment.
  private static final Map<ProjectName, String> KNOWN =
      Map.of(ProjectName.of("uwsgi"), "uwsgi --virtualenv .venv");

  public static boolean isKnown(ProjectName name) {
    return KNOWN.containsKey(name);
  }

  /// For a package that is known to embed Python, returns the error before the build is even
  /// started. Returns empty if the user's settings disable the import test, or could change what is
  /// built.
  public Optional<Problem> predictFailure() {
    if (!isKnown(source.name())
        || source.config().get(PackageSettings.IMPORTS).filter(List::isEmpty).isPresent()
        || source.config().changesSource()
        || !source.environment().isEmpty()
        || !source.configSettings().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Problem.BuildFailed(
            source.subject(),
            Message.of("it embeds Python, so a hermetic build would not run with your Python")
                .withHints(hints())));
  }

  /// Returns the possible fixes. The first is to build only this package non-hermetically.
  List<Hint> hints() {
    String name = source.name().value();
    PackageSettingsFile settings = source.config().file();
    Path file = Path.of(settings.path());
    String requirements = ShellQuoter.quote(file.resolveSibling(name + ".txt"));
    String venv = ShellQuoter.quote(file.resolveSibling(".venv-" + name));
    List<Hint> hints = new ArrayList<>();
    hints.add(
        settings.tableHint(
            "to keep the other builds hermetic, remove "
                + name
                + " from your dependencies, and lock again. Next",
            List.of("sync", name + ".txt"),
            Map.of("python", List.of(python), "hermetic", false, "output", "wheels-" + name)));
    hints.add(
        Hint.snippet(
            "then build it with this machine's compiler, into an environment of its own",
            List.of(
                "echo '%s --hash=sha256:%s' > %s"
                    .formatted(source.release(), source.sdist().digest().hash(), requirements),
                "asaman sync " + requirements + " --no-install",
                "uv venv --python " + python + " " + venv,
                "uv pip install --python %s --no-index --find-links %s --require-hashes -r %s"
                    .formatted(
                        venv,
                        ShellQuoter.quote(file.resolveSibling("wheels-" + name)),
                        ShellQuoter.quote(file.resolveSibling("verified-" + name + ".txt"))))));
    hints.add(Hint.of("then run `asaman sync` again for your other packages"));
    if (isKnown(source.name())) {
      hints.add(Hint.of("start it with `" + venv + "/bin/" + KNOWN.get(source.name()) + "`"));
    }
    hints.add(Hint.of("or use another package, which does not embed Python"));
    hints.add(BuildHints.NON_HERMETIC);
    return hints;
  }
}
