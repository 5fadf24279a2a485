package org.asaman.proof.check.rebuild;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.proof.recipe.PublisherBuildSettings;
import org.asaman.proof.recipe.PublisherBuildSettings.SourceFiles;

/// What the permission bits in a wheel say about the publisher's umask and source files.
record PublisherUmaskGuesser(WheelArchiveProperties wheel, SdistFileListing sdist) {

  /// The umask under which most modules were written.
  String umask() {
    return wheel.zipSystem() == 0 ? "000" : umask(wheel.usualMode());
  }

  private static String umask(int mode) {
    return switch (mode & 066) {
      case 064 -> "002";
      case 066 -> "000";
      case 0 -> "077";
      default -> "022";
    };
  }

  /// Whether copied files kept the write permissions of the sdist. Modules do not count: setuptools
  /// gives them the umask.
  SourceFiles sourceFiles() {
    Map<String, Integer> writable = writableByOthers();
    int votes = 0;
    for (Map.Entry<String, Integer> file : wheel.modes().entrySet()) {
      Integer packed = writable.get(wheel.sha256(file.getKey()));
      if (packed != null && !file.getKey().endsWith(".py")) {
        votes += packed.equals(file.getValue()) ? 1 : -1;
      }
    }
    return votes > 0 && wheel.zipSystem() != 0 ? SourceFiles.AS_PACKED : SourceFiles.FILTERED;
  }

  /// The settings that could give the wheel's permissions. A umask that no file shows cannot.
  List<PublisherBuildSettings> alternatives(PublisherBuildSettings imitation) {
    boolean filterMatters = !writableByOthers().isEmpty();
    return Stream.concat(
            Stream.of(umask()), wheel.modes().values().stream().map(PublisherUmaskGuesser::umask))
        .distinct()
        .flatMap(umask ->
            Stream.of(SourceFiles.values())
                .filter(files -> filterMatters || files != SourceFiles.AS_PACKED)
                .map(files -> imitation.withModes(umask, files)))
        .toList();
  }

  /// The permissions that unpacking may filter, by the SHA-256 of the file.
  private Map<String, Integer> writableByOthers() {
    Map<String, Integer> modes = new HashMap<>();
    for (SdistFileListing.Member file : sdist.files().values()) {
      file.mode()
          .filter(mode -> (mode & 022) != 0)
          .ifPresent(mode -> modes.put(file.sha256(), mode));
    }
    return modes;
  }
}
