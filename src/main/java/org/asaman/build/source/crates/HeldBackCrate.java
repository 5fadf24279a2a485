package org.asaman.build.source.crates;

import java.util.List;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;

/// A crate that an update left below its newest release, or whose age is unknown. `update.py`
/// writes these fields.
///
/// @param dependents the crates that depend on this version
record HeldBackCrate(
    String name, String version, String newest, Reason reason, List<String> dependents) {
  enum Reason {
    BOUNDS,
    COOLDOWN,
    RUST_VERSION,
    DEPENDENCY,
    UNDATED
  }

  Message describe() {
    Message message =
        Message.of("the crate %s is at %s, although %s exists".formatted(name, version, newest));
    return switch (reason) {
      case BOUNDS ->
          message
              .withCause("a Cargo.toml does not allow that version")
              .withDetail("required by " + ProblemFormatter.abbreviateList(dependents, 8))
              .withHints(
                  Hint.of(
                      "if you need it, upgrade the crate that requires it, or patch the package's Cargo.toml"));
      case UNDATED ->
          Message.of("your cooldown was not applied to the crate " + name + " " + version)
              .withCause("Cargo's registry does not say when it was published");
      case COOLDOWN ->
          message.withCause("that version is too recent for your cooldown or `--exclude-newer`");
      case RUST_VERSION ->
          message
              .withCause("that version needs a newer Rust")
              .withHints(
                  Hint.of(
                      "get a newer Rust, in a hermetic build with `asaman sync --upgrade rust`, and try again"));
      case DEPENDENCY ->
          message.withCause(
              "that version needs a crate that is too recent for your cooldown or your Rust");
    };
  }
}
