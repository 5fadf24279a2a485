package org.asaman.proof.compare;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.buildrecord.BuildRecord;

/// The inputs of a build as its record names them, each with a text that can be compared.
public final class BuildRecordInputComparer {
  private static final int MOST_DIFFERENCES = 1000;

  private static final String ON_WINDOWS =
      "Windows: names ignore case, and tools that are not Python lose executable bits";

  private record Key(BuildDifferenceCause input, String what) {}

  /// What there may be several of is in one text.
  private final SortedMap<Key, String> inputs =
      new TreeMap<>(Comparator.comparing(Key::input).thenComparing(Key::what));

  private BuildRecordInputComparer(BuildRecord record) {
    BuildRecord.Inputs all = record.inputs();
    put(BuildDifferenceCause.INTERPRETER, "implementation", all.python().implementation());
    put(BuildDifferenceCause.INTERPRETER, "version", all.python().version());
    put(BuildDifferenceCause.INTERPRETER, "fingerprint", record.run().interpreter());
    put(
        BuildDifferenceCause.INTERPRETER,
        "system",
        record.run().platform().startsWith("win") ? ON_WINDOWS : "");
    all.toolchain().forEach(this::toolchain);
    all.pinnedToolchain()
        .ifPresent(pinned -> {
          put(BuildDifferenceCause.TOOLCHAIN, "pinned", pinned.spec());
          pinned.packages().forEach(one -> named(BuildDifferenceCause.TOOLCHAIN, "", one));
        });
    all.root()
        .ifPresent(root -> {
          put(BuildDifferenceCause.TOOLCHAIN, "root", root.digest());
          root.packages().forEach(one -> named(BuildDifferenceCause.SYSTEM_PACKAGE, "", one));
        });
    for (BuildRecord.Requirement one : all.buildRequirements()) {
      String what = one.version() + " " + one.filename() + " " + one.sha256();
      put(BuildDifferenceCause.BUILD_REQUIREMENT, one.name(), what);
    }
    all.crates().forEach(crate -> named(BuildDifferenceCause.BUILD_REQUIREMENT, "crate ", crate));
    put(BuildDifferenceCause.SOURCE, "sdist", all.sdist().sha256());
    BuildRecord.BuildSystem system = all.buildSystem();
    put(BuildDifferenceCause.SOURCE, "build-backend", system.buildBackend());
    put(BuildDifferenceCause.SOURCE, "backend-path", String.join(", ", system.backendPath()));
    put(BuildDifferenceCause.SOURCE, "requires", String.join(", ", system.requires()));
    put(
        BuildDifferenceCause.SOURCE,
        "dynamic-requires",
        String.join(", ", system.dynamicRequires()));
    system
        .configSettings()
        .forEach((name, values) ->
            put(BuildDifferenceCause.SOURCE, "config-settings " + name, String.join(", ", values)));
    put(BuildDifferenceCause.SOURCE, "settings", String.join("; ", system.settings()));
    put(BuildDifferenceCause.SOURCE, "network", all.network() ? "allowed" : "");
    put(BuildDifferenceCause.SOURCE, "source-date-epoch", Long.toString(all.sourceDateEpoch()));
    all.environment()
        .forEach((name, value) -> put(BuildDifferenceCause.SOURCE, "environment " + name, value));
    all.repair().ifPresent(this::repair);
  }

  /// Lines such as `cc: …`; a tool may have several, a package has one of its own.
  private void toolchain(String line) {
    String[] tool = line.split(": ", 2);
    String said = tool.length > 1 ? tool[1].strip() : "";
    if (tool[0].equals("packages")) {
      named(BuildDifferenceCause.SYSTEM_PACKAGE, "", said);
    } else {
      put(BuildDifferenceCause.TOOLCHAIN, tool[0], said);
    }
  }

  private void named(BuildDifferenceCause input, String prefix, String line) {
    String[] words = line.split(" ", 2);
    put(input, prefix + words[0], words[words.length - 1]);
  }

  /// What repaired the wheel, and the libraries of the system that it got.
  private void repair(BuildRecord.Repair repair) {
    for (BuildRecord.Requirement tool : repair.tools()) {
      put(BuildDifferenceCause.TOOLCHAIN, tool.name(), tool.version() + " " + tool.sha256());
    }
    for (BuildRecord.Graft graft : repair.grafted()) {
      String name = graft.owner().map(BuildRecord.Owner::name).orElse(graft.path());
      String version = graft.owner().map(owner -> owner.version() + " ").orElse("");
      put(BuildDifferenceCause.SYSTEM_PACKAGE, name, version + graft.sha256());
    }
    put(BuildDifferenceCause.SOURCE, "repair asked", repair.asked().orElse(""));
    put(BuildDifferenceCause.SOURCE, "repair strip", Boolean.toString(repair.strip()));
  }

  private void put(BuildDifferenceCause input, String name, String value) {
    inputs.merge(new Key(input, name), value, (one, other) -> one + "; " + other);
  }

  /// The inputs in which two builds differ, sorted by kind and name.
  public static List<BuildInputDifference> between(BuildRecord left, BuildRecord right) {
    SortedMap<Key, String> lefts = new BuildRecordInputComparer(left).inputs;
    SortedMap<Key, String> rights = new BuildRecordInputComparer(right).inputs;
    SortedMap<Key, String> all = new TreeMap<>(lefts);
    all.putAll(rights);
    List<BuildInputDifference> differences = new ArrayList<>();
    for (Key key : all.keySet()) {
      String leftText = lefts.getOrDefault(key, "");
      String rightText = rights.getOrDefault(key, "");
      if (!leftText.equals(rightText) && differences.size() < MOST_DIFFERENCES) {
        DifferenceSnippets shown = DifferenceSnippets.of(leftText, rightText);
        String what = DifferenceSnippets.text(key.what());
        differences.add(new BuildInputDifference(key.input(), what, shown.left(), shown.right()));
      }
    }
    return differences;
  }
}
