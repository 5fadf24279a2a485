package org.asaman.proof.rules;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.same.Clash;
import org.asaman.proof.tree.Content;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.Fingerprint;
import org.asaman.proof.tree.WheelTree;

/// Differences that are in an archive's entries, and in no file's content. Honest tools cause most
/// of them, so they are notes.
public final class Entries {
  private Entries() {}

  /// `executable` says whether the published file is.
  public static Finding executableBit(String path, boolean executable) {
    List<String> lines =
        executable
            ? List.of("-executable", "+not executable")
            : List.of("-not executable", "+executable");
    return new Finding(
            Rule.EXECUTABLE_BIT,
            path,
            true,
            true,
            List.of(new Difference(path, Difference.Kind.MEMBER, "mode", "", "", lines)))
        .asNote();
  }

  /// A folder that adds a top-level package is no note, at whatever depth it is empty: Python
  /// imports that package.
  ///
  /// @param isExpected whether the source gives a top-level folder too
  public static Finding emptyFolder(String folder, boolean added, Predicate<String> isExpected) {
    Finding finding = new Finding(Rule.EMPTY_FOLDER, folder, added, !added, List.of());
    String top =
        FilePaths.top(
            folder.replaceFirst(
                "^[^/]+\\.data/(purelib|platlib|scripts|data/bin|data/.*?(site|dist)-packages)/",
                ""));
    return added && top.matches("[^.]+/") && !isExpected.test(top) ? finding : finding.asNote();
  }

  /// A finding for each [Clash], the worst first. With equal bytes it is a note. It names the later
  /// member, so a decision holds for one order.
  public static List<Finding> sharedDestinations(WheelTree wheel) {
    return Clash.in(wheel).stream()
        .map(clash -> sharedDestination(wheel, clash))
        .sorted(Finding.WORST_FIRST)
        .toList();
  }

  private static Finding sharedDestination(WheelTree wheel, Clash clash) {
    Fingerprint earlier = wheel.fingerprint(clash.earlier());
    Finding finding =
        Finding.of(Rule.SHARED_DESTINATION, clash.later())
            .naming(new Fact.SourceFile(Ledger.shown(clash.earlier())));
    boolean equal = earlier.equals(wheel.fingerprint(clash.later()));
    return Ledger.identify(
        equal ? finding.asNote() : finding, wheel, clash.later(), Optional.of(earlier));
  }

  /// Whether a script or program can be started, and its source cannot.
  public static boolean becameExecutable(Sides sides, String path) {
    return sides.found.has(path)
        && sides.expected.has(path)
        && sides.found.isExecutable(path)
        && !sides.expected.isExecutable(path)
        && sides.isInstalled(path)
        && !path.startsWith(".data/scripts/")
        && Content.isProgram(sides.found.head(path, 4));
  }
}
