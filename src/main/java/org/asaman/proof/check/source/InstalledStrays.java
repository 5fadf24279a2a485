package org.asaman.proof.check.source;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.content.ContentCheck;
import org.asaman.proof.check.content.SdistFiles;
import org.asaman.proof.check.content.WheelFiles;
import org.asaman.proof.model.Finding;

/// [BuildReach] judges stray files by the build settings. This checks that judgement against a
/// wheel.
public final class InstalledStrays {
  private InstalledStrays() {}

  /// The stray files whose content the wheel installs, unless another file of the source has it
  /// too.
  public static List<Finding> find(
      Set<String> strays, SdistFiles sdist, WheelName name, Path wheel) {
    Set<String> reached =
        ContentCheck.compare(name, wheel, sdist).origins().stream()
            .filter(origin -> !Finding.isInfo(origin.path()))
            .flatMap(origin -> origin.source().stream())
            .filter(strays::contains)
            .collect(Collectors.toCollection(TreeSet::new));
    try (WheelFiles files = new WheelFiles(wheel)) {
      files
          .paths()
          .filter(path -> !Finding.isInfo(path))
          .map(files::fingerprint)
          .filter(content -> content.size() > 0)
          .map(sdist::copiesOf)
          .filter(strays::containsAll)
          .forEach(reached::addAll);
    }
    Leftovers left = new Leftovers();
    sdist.visit(reached, left::added);
    return left.all();
  }
}
