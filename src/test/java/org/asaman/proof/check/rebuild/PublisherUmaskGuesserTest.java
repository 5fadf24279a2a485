package org.asaman.proof.check.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.proof.recipe.PublisherBuildSettings;
import org.asaman.proof.recipe.PublisherBuildSettings.SourceFiles;
import org.junit.jupiter.api.Test;

final class PublisherUmaskGuesserTest {
  @Test
  void modulesShowTheUmaskAndOtherFilesShowTheFilter() {
    assertThat(of(0664, 0644, 0664).umask()).isEqualTo("022");
    assertThat(of(0664, 0644, 0664).sourceFiles()).isEqualTo(SourceFiles.AS_PACKED);
    assertThat(of(0664, 0664, 0644).umask()).isEqualTo("002");
    assertThat(of(0664, 0664, 0644).sourceFiles()).isEqualTo(SourceFiles.FILTERED);
  }

  @Test
  void leavesOutSettingsThatCannotHelp() {
    PublisherBuildSettings any = PublisherBuildSettings.ofInstaller().withoutEpoch();
    assertThat(of(0644, 0644, 0600).alternatives(any))
        .map(one -> one.umask() + " " + one.sourceFiles())
        .containsExactly("022 filtered", "022 plain", "077 filtered", "077 plain");
  }

  private static PublisherUmaskGuesser of(int packed, int module, int licence) {
    TreeMap<String, String> hashes = new TreeMap<>(Map.of("a.py", "1", "LICENSE", "2"));
    TreeMap<String, SdistFileListing.Member> source = new TreeMap<>();
    hashes.forEach((path, hash) ->
        source.put(path, new SdistFileListing.Member(hash, Optional.of(packed), Optional.empty())));
    TreeMap<String, Integer> modes = new TreeMap<>(Map.of("a.py", module, "LICENSE", licence));
    return new PublisherUmaskGuesser(
        new WheelArchiveProperties(
            Optional.empty(), Optional.empty(), new TreeSet<>(), modes, 3, hashes, Set.of()),
        new SdistFileListing(source, Set.of()));
  }
}
