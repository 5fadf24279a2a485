package org.asaman.proof.model;

import java.util.regex.Pattern;

/// What an installed file can do, judging by its place. The most dangerous comes first.
public enum FileRole {
  /// Python runs it whenever it starts. A requirement and an entry point count as much.
  STARTUP,
  /// A module, library or script.
  CODE,
  DATA;

  private static final Pattern RUN_AT_START =
      Pattern.compile(
          "(?s)([^/]+\\.data/(purelib|platlib|data(/.*-packages)?)/)?"
              + "([^/]*\\.pth|(__pycache__/)?(site|user)customize[./].*)");
  private static final Pattern RUNS =
      Pattern.compile(
          "(?is).*\\.(py[cwodz]?|pth|so(\\.[0-9.]+)?|dll|dylib|exe|sh|bat|ps1|[cm]?js|wasm|jar|egg|whl|zip|pkl|pickle)"
              + "|[^/]+\\.data/(scripts|data/bin)/.*|.*-info/entry_points\\.txt");

  public static FileRole of(String path) {
    if (runsAtStart(path)) {
      return STARTUP;
    }
    return RUNS.matcher(path).matches() ? CODE : DATA;
  }

  public static boolean runsAtStart(String path) {
    return RUN_AT_START.matcher(path).matches();
  }
}
