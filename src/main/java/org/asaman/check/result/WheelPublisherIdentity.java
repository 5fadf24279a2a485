package org.asaman.check.result;

/// The publisher of a wheel, as reported by the index (PEP 740). asaman does not verify this claim.
///
/// @param name the publisher, such as `GitHub psf/requests`; empty if the index reports none
/// @param before the previous release's publisher if it differs from `name`, otherwise empty
public record WheelPublisherIdentity(String name, String before) {
  public boolean hasChanged() {
    return !before.isEmpty();
  }

  @Override
  public String toString() {
    return name.isEmpty() ? "an unidentified publisher" : name;
  }
}
