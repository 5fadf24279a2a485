package org.asaman.proof.rules;

import org.asaman.proof.model.Rule;
import org.asaman.proof.tree.Content;

/// A script whose first line names Python as installers expect it: `#!python`.
final class ScriptInterpreter implements FileRule {
  static final NamedRule RULE =
      new NamedRule("script-interpreter", Rule.TEMPLATE, Link.WHEELS, new ScriptInterpreter());

  @Override
  public boolean explains(Sides sides, String path) {
    return path.startsWith(".data/scripts/")
        && sides.both(
            path,
            (script, source) -> {
              String text = Content.text(script).replace("\r\n", "\n");
              return text.startsWith("#!python")
                  && text.equals(
                      Content.text(source)
                          .replace("\r\n", "\n")
                          .replaceFirst("^#!.*python[\\d.]*", "#!python"));
            });
  }
}
