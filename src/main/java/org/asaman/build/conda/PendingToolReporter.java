package org.asaman.build.conda;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.event.ToolKind;
import org.asaman.host.pins.CondaPackage;

/// Tells the progress display which kinds of conda packages are still being downloaded or unpacked.
final class PendingToolReporter {
  private static final Pattern COMPILER_PATTERN =
      Pattern.compile(
          "(?:gcc|gxx|gfortran|binutils|clang(?:xx)?|rust)(?:[-_].*)?|libsanitizer"
              + "|lib(?:gcc|stdcxx)-devel_linux-.*");

  private final ProgressListener listener;
  private final Map<CondaPackage, ToolKind> pendingPackages = new HashMap<>();
  private Set<ToolKind> reportedKinds = Set.of();

  PendingToolReporter(ProgressListener listener) {
    this.listener = listener;
  }

  /// Labels each package as compilers, Python or libraries, for the progress display. If the list
  /// includes `python`, every package that is not a compiler is labelled as Python.
  static Map<CondaPackage, ToolKind> classify(List<CondaPackage> packages) {
    ToolKind otherKind =
        packages.stream().anyMatch(pkg -> pkg.name().equals("python"))
            ? ToolKind.PYTHON
            : ToolKind.LIBRARIES;
    Map<CondaPackage, ToolKind> kinds = new HashMap<>();
    for (CondaPackage pkg : packages) {
      kinds.put(
          pkg, COMPILER_PATTERN.matcher(pkg.name()).matches() ? ToolKind.COMPILERS : otherKind);
    }
    return kinds;
  }

  synchronized void start(List<CondaPackage> packages) {
    pendingPackages.putAll(classify(packages));
    reportChange();
  }

  /// Removes the packages from the progress display. Ignores packages that it is not showing.
  synchronized void finish(Collection<CondaPackage> packages) {
    packages.forEach(pendingPackages::remove);
    reportChange();
  }

  private void reportChange() {
    Set<ToolKind> kinds = Set.copyOf(pendingPackages.values());
    if (!kinds.equals(reportedKinds)) {
      reportedKinds = kinds;
      listener.onEvent(new ProgressEvent.FetchingTools(kinds));
    }
  }
}
