package org.asaman.build.steps.patch;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.Patch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Splits the changes to a C or C++ file by the `#if` block that they are in.
///
/// A block includes its `#else` branches, because a build compiles only one branch of a fix that
/// covers several platforms.
final class ConditionalChanges {
  private ConditionalChanges() {}

  /// For each `#if` block that the patch changes, returns the patched text with only that block
  /// reverted. The key is the line number of the `#if`. Omits a block that contains all of the
  /// file's code changes, or none of them.
  static SortedMap<Integer, String> revertEachBlock(PatchedFile file) {
    List<String> lines = List.of(file.after().split("\n", -1));
    Map<Integer, Patch<String>> changesByBlock = new HashMap<>();
    for (AbstractDelta<String> change :
        DiffUtils.diff(List.of(file.before().split("\n", -1)), lines).getDeltas()) {
      findOpenBlock(lines.subList(0, change.getTarget().getPosition()))
          .ifPresent(
              block -> changesByBlock.computeIfAbsent(block, _ -> new Patch<>()).addDelta(change));
    }
    SortedMap<Integer, String> texts = new TreeMap<>();
    changesByBlock.forEach(
        (block, changes) -> texts.put(block, String.join("\n", changes.restore(lines))));
    texts
        .values()
        .removeIf(text ->
            EffectiveText.isSame(file.path(), text, file.before())
                || EffectiveText.isSame(file.path(), text, file.after()));
    return texts;
  }

  /// Returns the line number of the innermost `#if` that is still open at the end of `lines`.
  private static Optional<Integer> findOpenBlock(List<String> lines) {
    int depth = 0;
    for (int number = lines.size(); number > 0; number--) {
      String line = lines.get(number - 1).strip();
      String directive = line.startsWith("#") ? line.substring(1).strip() : "";
      if (directive.startsWith("endif")) {
        depth++;
      } else if (directive.startsWith("if") && --depth < 0) {
        return Optional.of(number);
      }
    }
    return Optional.empty();
  }
}
