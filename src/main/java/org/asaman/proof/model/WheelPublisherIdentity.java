package org.asaman.proof.model;

/// Who published a wheel, as the index says (PEP 740). Nothing of it is verified here.
///
/// @param name such as `GitHub psf/requests`; empty if the index names nobody
/// @param before who published the release before, if that was somebody else
public record WheelPublisherIdentity(String name, String before) {
  public boolean hasChanged() {
    return !before.isEmpty();
  }

  @Override
  public String toString() {
    return name.isEmpty() ? "nobody that the index names" : name;
  }
}
