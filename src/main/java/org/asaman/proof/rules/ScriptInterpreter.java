package org.asaman.proof.rules;

import org.asaman.proof.tree.Content;

/// A script whose first line names Python as installers expect it: `#!python`.
final class ScriptInterpreter implements FileRule {
  @Override
  public boolean explains(Sides sides, String path) {
    return path.startsWith(".data/scripts/")
        && sides.both(
            path,
            (script, source) -> {
              String text = Content.withLf(script);
              return text.startsWith("#!python")
                  && text.equals(
                      Content.withLf(source).replaceFirst("^#!.*python[\\d.]*", "#!python"));
            });
  }
}
