package org.asaman.proof.check.rebuild;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.proof.recipe.PublisherBuildSettings;
import org.asaman.proof.recipe.PublisherBuildSettings.SourceFileAttributes;

/// What the permission bits in a wheel say about the publisher's umask and source files.
record PublisherUmaskGuesser(WheelArchiveProperties wheel, SdistFileListing sdist) {

  /// The umask under which most modules were written.
  String guessUmask() {
    return wheel.zipSystem() == 0 ? "000" : umaskForMode(wheel.mostCommonModuleMode());
  }

  private static String umaskForMode(int mode) {
    return switch (mode & 066) {
      case 064 -> "002";
      case 066 -> "000";
      case 0 -> "077";
      default -> "022";
    };
  }

  /// Whether copied files kept the write permissions of the sdist. Modules do not count: setuptools
  /// gives them the umask.
  SourceFileAttributes guessSourcePermissions() {
    Map<String, Integer> writableModes = findGroupOrWorldWritableModes();
    int votes = 0;
    for (Map.Entry<String, Integer> file : wheel.modesByPath().entrySet()) {
      Integer sdistMode = writableModes.get(wheel.sha256(file.getKey()));
      if (sdistMode != null && !file.getKey().endsWith(".py")) {
        votes += sdistMode.equals(file.getValue()) ? 1 : -1;
      }
    }
    return votes > 0 && wheel.zipSystem() != 0
        ? SourceFileAttributes.AS_PACKED
        : SourceFileAttributes.FILTERED;
  }

  /// The settings that could give the wheel's permissions. A umask that no file shows cannot.
  List<PublisherBuildSettings> listAlternativeSettings(PublisherBuildSettings settings) {
    boolean hasWritableFiles = !findGroupOrWorldWritableModes().isEmpty();
    return Stream.concat(
            Stream.of(guessUmask()),
            wheel.modesByPath().values().stream().map(PublisherUmaskGuesser::umaskForMode))
        .distinct()
        .flatMap(umask ->
            Stream.of(SourceFileAttributes.values())
                .filter(sourcePermissions ->
                    hasWritableFiles || sourcePermissions != SourceFileAttributes.AS_PACKED)
                .map(sourcePermissions -> settings.withFileModes(umask, sourcePermissions)))
        .toList();
  }

  /// The permissions that unpacking may filter, by the SHA-256 of the file.
  private Map<String, Integer> findGroupOrWorldWritableModes() {
    Map<String, Integer> modes = new HashMap<>();
    for (SdistFileListing.Member file : sdist.files().values()) {
      file.mode()
          .filter(mode -> (mode & 022) != 0)
          .ifPresent(mode -> modes.put(file.sha256(), mode));
    }
    return modes;
  }
}
