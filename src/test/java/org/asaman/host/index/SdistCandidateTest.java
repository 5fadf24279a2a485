package org.asaman.host.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SdistCandidateTest {

  private static Optional<Version> parseVersion(String filename, String project) {
    URI url = URI.create("http://h/" + filename);
    return SdistCandidate.of(DistributionFile.of(url), ProjectName.of(project))
        .map(SdistCandidate::version);
  }

  @ParameterizedTest
  @CsvSource({
    "six-1.16.0.tar.gz, six, 1.16.0",
    "Foo_Bar-1.0.zip, foo-bar, 1.0",
    "foo-bar-1.0.tar.gz, foo-bar, 1.0",
    "foo-bar-1.0-2.zip, foo-bar, 1.0.post2",
    "zope.interface-5.0.tar.gz, zope-interface, 5.0",
    "zope_interface-5.0.tgz, zope-interface, 5.0",
    "a-b-c-2.0rc1.tar.bz2, a.b_c, 2.0rc1",
    "backports.foo-2024.1.1.tar.xz, Backports_Foo, 2024.1.1",
    "foo-1.0+local.1.tar.gz, foo, 1.0+local.1",
    "foo-1!2.0.tar.gz, foo, 1!2.0",
    "foo-v1.0.tar.gz, foo, 1.0",
  })
  void parsesVersionFromFilename(String filename, String project, String version) {
    assertThat(parseVersion(filename, project)).contains(Version.parse(version));
  }

  @ParameterizedTest
  @CsvSource({
    "foo-bar-1.0.tar.gz, foo", // An sdist of the project foo-bar, not foo.
    "foo-1.0.tar.gz, foo-bar",
    "foo-1.0-py3-none-any.whl, foo",
    "foo-1.0.linux-x86_64.tar.gz, foo", // A binary archive from bdist_dumb.
    "foo-1.0-py2.7.egg, foo",
    "foo-.tar.gz, foo",
    "foo--1.0.tar.gz, foo",
    "foo.tar.gz, foo",
    "foo-1.0.exe, foo",
    "foo-1.0.TAR.GZ, foo",
  })
  void ignoresFilesThatAreNotSdistsOfProject(String filename, String project) {
    assertThat(parseVersion(filename, project)).isEmpty();
  }
}
