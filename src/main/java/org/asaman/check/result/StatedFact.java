package org.asaman.check.result;

import java.util.Optional;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.gate.facts.Fact;

/// What a result says about its wheel, if it holds no comparison with the sdist. An example is that
/// a newly built wheel lacks files of the published one.
///
/// @param subject what an entry of `asaman-accepted.toml` must name to accept the fact. Users store
///   it, so its texts must never change
public record StatedFact(Fact fact, Optional<AcceptedFinding.Cause> subject) {}
