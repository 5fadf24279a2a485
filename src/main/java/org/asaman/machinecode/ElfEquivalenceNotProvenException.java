package org.asaman.machinecode;

import java.util.function.Supplier;
import org.asaman.gate.facts.ElfComparisonSide;
import org.asaman.gate.facts.ElfEquivalenceResult.Cause;
import org.jspecify.annotations.Nullable;

/// Thrown when a check cannot show that the published and the rebuilt ELF file are equivalent.
final class ElfEquivalenceNotProvenException extends RuntimeException {
  final Cause reason;
  final String location;
  final @Nullable ElfComparisonSide side;

  ElfEquivalenceNotProvenException(Cause reason, String location) {
    this(reason, location, null);
  }

  ElfEquivalenceNotProvenException(
      Cause reason, String location, @Nullable ElfComparisonSide side) {
    super(reason + ": " + location, null, false, false);
    this.reason = reason;
    this.location = location;
    this.side = side;
  }

  static void require(boolean condition, Cause reason, String location) {
    if (!condition) {
      throw new ElfEquivalenceNotProvenException(reason, location);
    }
  }

  /// Runs `action`, and labels any [ElfEquivalenceNotProvenException] with the ELF file (published
  /// or rebuilt) that caused it.
  static <T> T attributeFailureTo(ElfComparisonSide file, Supplier<T> action) {
    try {
      return action.get();
    } catch (ElfEquivalenceNotProvenException e) {
      throw new ElfEquivalenceNotProvenException(e.reason, e.location, file);
    }
  }
}
