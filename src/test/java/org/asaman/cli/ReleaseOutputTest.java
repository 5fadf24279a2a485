package org.asaman.cli;

import static org.asaman.check.update.HostedPackageFixture.MARKER;
import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import org.asaman.check.update.HostedPackageFixture.Upload;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what a release process may write or leave out, each time with an upload that abuses it.
final class ReleaseOutputTest extends UpdateReasonsTestBase {
  private static final String PAGE =
      "<script type=\"module\" src=\"./%s.js\"></script>\n<p>{{ %s }}</p>\n";

  private void git(String arguments) throws Exception {
    demo.host.git("team/demo", arguments.split(" ", -1));
  }

  private Upload withTemplate(String version, String server) throws Exception {
    return commitPackage(version, "pkg/conf.py.in", "VERSION = '@VERSION@'\nSERVER = '@SERVER@'\n")
        .withWheelFile("pkg/conf.py", "VERSION = '%s'\nSERVER = '%s'\n".formatted(version, server));
  }

  @Test
  void templateMayGetOnlyKnownValues() throws Exception {
    uploadAndStart(withTemplate("1.0", "a.example.org"));
    assertThat(review(withTemplate("1.1", "a.example.org"), "passed")).contains("pkg/conf.py rule");
    assertThat(review(withTemplate("1.2", "b.example.org"), "stopped"))
        .contains("pkg/conf.py unexplained");
  }

  @Test
  void documentInTheMetadataNeedsASource() throws Exception {
    uploadAndStart(commit("1.0"));
    assertThat(
            review(
                commit("1.1").withWheelFile("demo-1.1.dist-info/licenses/NOTICE", MARKER),
                "stopped"))
        .contains("demo-1.1.dist-info/licenses/NOTICE unexplained");
  }

  @Test
  void versionOfSomethingElseIsNoStamp() throws Exception {
    String text = "class Protocol:\n    version = '%s'\n";
    String[] files = {"pkg/wire.py", text.formatted("1.0"), "pkg/about.py", "# __version__ = ''\n"};
    uploadAndStart(commitPackage("1.0", files));
    assertThat(
            review(
                commitPackage("2.0", files)
                    .withWheelFile("pkg/wire.py", text.formatted("2.0"))
                    .withWheelFile("pkg/about.py", "__version__ = '2.0'\n"),
                "stopped"))
        .contains("pkg/wire.py unexplained", "pkg/about.py rule");
  }

  @Test
  void comparesTomlByItsValues() throws Exception {
    String[] files = {"pkg/rules.toml", "a = 1 # why\nb = ['x']\n"};
    uploadAndStart(commitPackage("1.0", files));
    assertThat(
            review(
                commitPackage("1.1", files)
                    .withWheelFile("pkg/rules.toml", "a=1\nb = [\n  \"x\",\n]\n"),
                "passed"))
        .contains("pkg/rules.toml rule");
    assertThat(
            review(
                commitPackage("1.2", files).withWheelFile("pkg/rules.toml", "a = 2\nb = ['x']\n"),
                "stopped"))
        .contains("pkg/rules.toml unexplained");
  }

  @Test
  void orderOfTomlKeysCounts() throws Exception {
    String[] files = {"pkg/rules.toml", "a = 1\nb = 2\n"};
    uploadAndStart(commitPackage("1.0", files));
    review(
        commitPackage("1.1", files).withWheelFile("pkg/rules.toml", "b = 2\na = 1\n"), "stopped");
  }

  @Test
  void generatedTemplateMayOnlyLoadOtherAssets() throws Exception {
    uploadAndStart(
        commitPackage("1.0").withWheelFile("pkg/a.html", PAGE.formatted("a-x1", "name")));
    assertThat(
            review(
                commitPackage("1.1").withWheelFile("pkg/a.html", PAGE.formatted("a-y2", "name")),
                "unchecked"))
        .contains("pkg/a.html generated");
    review(
        commitPackage("1.2").withWheelFile("pkg/a.html", PAGE.formatted("a-y2", "marker")),
        "stopped");
  }

  private Upload commitBesideOtherLanguages(String version, String tag) throws Exception {
    Upload upload = commit(version);
    git("rm -rq .");
    git("read-tree --prefix=python/ -u HEAD");
    git("commit -q --amend -m move");
    git("tag -d v" + version);
    git("tag " + tag);
    return upload;
  }

  @Test
  void findsTheTagThatSeveralLanguagesShare() throws Exception {
    uploadAndStart(commitBesideOtherLanguages("7.36.0", "v36.0"));
    review(commitBesideOtherLanguages("7.37.0", "v37.0"), "passed");
    assertThat(row.path("tag").asString()).isEqualTo("v37.0");
  }

  @Test
  void commitThatDeclaresItsVersionNeedNotDescendFromAMaintenanceRelease() throws Exception {
    commit("1.0");
    git("checkout -q -b stable");
    uploadAndStart(commit("1.0.1"));
    git("checkout -q main");
    Upload update = commit("1.1");
    git("tag -d v1.1");
    review(update, "passed");
  }

  @Test
  void saysWhereTheCommitHasAMisplacedFile() throws Exception {
    uploadAndStart(commitPackage("1.0"));
    Upload update =
        demo.release("1.1")
            .append("pkg/__init__.py", "")
            .withWheelFile("pkg/__init__.py", "")
            .append("examples/debug.py", MARKER)
            .commitTo(REAL)
            .withWheelFile("pkg/debug.py", MARKER);
    review(update, "stopped");
    assertThat(assertExitCode(1, runReview(), "examples/debug.py"))
        .doesNotContain("is not in the commit");
  }

  @ParameterizedTest
  @ValueSource(strings = {LINUX, "py3-none-win_amd64"})
  void generatedCompilerInputAddsNothingToUncheckedMachineCode(String tag) throws Exception {
    uploadAndStart(compiled("1.0", "").wheelFor(tag).append("parser.c", "int a;\n"));
    assertThat(
            review(compiled("1.1", "").wheelFor(tag).append("parser.c", "int b;\n"), "unchecked"))
        .contains("sdist:parser.c machine-code-source");
    assertThat(
            review(
                compiled("1.2", "")
                    .wheelFor(tag)
                    .append("parser.c", "int a;\n")
                    .append("fast.c", "int b;\n"),
                "stopped"))
        .contains("sdist:fast.c unexplained");
  }
}
