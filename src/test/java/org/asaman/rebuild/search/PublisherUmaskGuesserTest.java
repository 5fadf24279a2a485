package org.asaman.rebuild.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.check.result.recipe.PublisherBuildSettings;
import org.asaman.check.result.recipe.PublisherBuildSettings.SourceFileAttributes;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.WheelMember;
import org.asaman.host.sdist.SdistFileListing;
import org.junit.jupiter.api.Test;

final class PublisherUmaskGuesserTest {
  @Test
  void infersUmaskFromFilePermissionsInWheel() {
    assertThat(createGuesser(0664, 0644, 0664).guessUmask()).isEqualTo("022");
    assertThat(createGuesser(0664, 0644, 0664).guessSourcePermissions())
        .isEqualTo(SourceFileAttributes.AS_PACKED);
    assertThat(createGuesser(0664, 0664, 0644).guessUmask()).isEqualTo("002");
    assertThat(createGuesser(0664, 0664, 0644).guessSourcePermissions())
        .isEqualTo(SourceFileAttributes.FILTERED);
  }

  @Test
  void proposesOnlyUmasksConsistentWithWheelFileModes() {
    PublisherBuildSettings baseSettings =
        PublisherBuildSettings.ofPipBuild().withoutSourceDateEpoch();
    assertThat(createGuesser(0644, 0644, 0600).listAlternativeSettings(baseSettings))
        .map(settings -> settings.umask() + " " + settings.sourceFiles())
        .containsExactly("022 filtered", "022 plain", "077 filtered", "077 plain");
  }

  private static PublisherUmaskGuesser createGuesser(
      int sdistFileMode, int moduleMode, int licenseMode) {
    TreeMap<String, SdistFileListing.Member> sdistMembers = new TreeMap<>();
    TreeMap<String, WheelMember> wheelFiles = new TreeMap<>();
    Map.of("a.py", moduleMode, "LICENSE", licenseMode)
        .forEach((path, mode) -> {
          Digest digest = Digest.ofUtf8(path);
          sdistMembers.put(
              path,
              new SdistFileListing.Member(
                  digest.hash(), Optional.of(sdistFileMode), Optional.empty()));
          ZipMember entry = new ZipMember(path, false, 3, mode, 0, 0, 0, 0, 0, 0, false, 0, 0, 0);
          wheelFiles.put(path, new WheelMember(entry, digest, false));
        });
    return new PublisherUmaskGuesser(
        new WheelArchiveProperties(Optional.empty(), Optional.empty(), wheelFiles),
        new SdistFileListing(sdistMembers));
  }
}
