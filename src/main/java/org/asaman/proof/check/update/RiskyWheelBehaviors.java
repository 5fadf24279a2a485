package org.asaman.proof.check.update;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.asaman.formats.wheel.CoreMetadata;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.compare.ElfSymbolAndStringComparer;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.project.DeclaredRequirement;
import org.asaman.proof.rules.DeclaredMachineCodeRule;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.WheelFileTree;

/// What a wheel can do, as far as that shows without running it. A careful attacker adds nothing to
/// this.
///
/// @param all the file that has each ability
record RiskyWheelBehaviors(Map<Ability, String> all) {
  private static final int MOST_CODE = 256 << 20;
  private static final Pattern BUNDLED = Pattern.compile("(?s)(.*/)?[^/]*\\.(dy)?libs/[^/]+");

  /// One thing that a later release may have more.
  ///
  /// @param key what makes it the same as in another release
  record Ability(String words, String key) {}

  static RiskyWheelBehaviors of(WheelName name, WheelFileTree wheel) {
    Map<Ability, String> all = new LinkedHashMap<>();
    BiConsumer<String, String> add =
        (words, member) -> all.putIfAbsent(new Ability(words, ""), member);
    String info = wheel.infoFolder(name.release());
    for (String path : wheel.paths()) {
      if (FileExecutionRisk.runsAtStart(path)) {
        all.put(
            new Ability(
                "is new or changed, and runs whenever Python starts",
                wheel.fingerprint(path).lines()),
            path);
      }
    }
    CoreMetadata.parse(wheel.content(info + "METADATA").orElse(new byte[0]))
        .interpretations()
        .stream()
        .flatMap(reading -> reading.requirements().stream())
        .map(DeclaredRequirement::parse)
        .filter(DeclaredRequirement::mayApplyWithoutExtras)
        .map(DeclaredRequirement::target)
        .forEach(target ->
            add.accept(
                "has a new dependency: "
                    + target.name()
                    + (target.url().isEmpty() ? "" : " from " + target.url()),
                info + "METADATA"));
    EntryPoints.parseLeniently(wheel.text(info + "entry_points.txt"))
        .forEach(line ->
            add.accept(
                "has a new entry point: "
                    + EntryPoints.maskPythonMinorVersion(line).replace("\n", "X"),
                info + "entry_points.txt"));
    for (String path : wheel.paths()) {
      if (DeclaredMachineCodeRule.isMachineCode(wheel, path)) {
        add.accept("is the package's first machine code", path);
        if (BUNDLED.matcher(path).matches()) {
          all.put(
              new Ability(
                  "is a bundled library that is new or changed", wheel.fingerprint(path).sha256()),
              path);
        } else if (FileContentClassifier.isElf(wheel.head(path, 4))) {
          ElfSymbolAndStringComparer.Signs signs =
              ElfSymbolAndStringComparer.signs(wheel.content(path, MOST_CODE).orElse(new byte[0]));
          signs.imports().forEach(symbol -> add.accept("newly imports " + symbol, path));
          signs.hosts().forEach(host -> add.accept("names a new host: " + host, path));
          signs.libraries().forEach(library -> add.accept("needs a new library: " + library, path));
          String module = ArchiveMemberPaths.module(path).orElse(path);
          // Compilers add one themselves.
          IntStream.rangeClosed(2, Math.min(signs.constructors(), 1000))
              .forEach(count ->
                  all.put(
                      new Ability(
                          "has a new constructor, which runs when it is loaded",
                          module + " " + count),
                      path));
          if (!signs.readable()) {
            add.accept("is machine code that could not be read", path);
          }
        }
      }
    }
    return new RiskyWheelBehaviors(all);
  }

  /// Each file with what is new about it.
  List<Map.Entry<String, Ability>> beyond(List<RiskyWheelBehaviors> earlier) {
    Predicate<Ability> isNew =
        ability -> earlier.stream().noneMatch(old -> old.all.containsKey(ability));
    return all.entrySet().stream()
        .filter(one -> isNew.test(one.getKey()))
        .map(one -> Map.entry(one.getValue(), one.getKey()))
        .toList();
  }
}
