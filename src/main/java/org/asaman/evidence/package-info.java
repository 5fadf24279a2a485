/// Writes signed attestations and SBOMs, and checks the attestations of trusted builders.
///
/// Start at [AttestationDirectory], at [ProjectSbom] for `asaman sbom`, or at [BuildInventory] for
/// `asaman affected`.
///
/// [TrustedAttestationFetcher] asks the builders that a project trusts, and compares the fields of
/// each attestation with the wheel.
///
/// Many tools look only at the hash and the signature of a statement. So asaman signs the hash of a
/// published wheel only if that wheel matches. Any other result names the published wheel only
/// inside the statement ([SlsaProvenance]).
///
/// [CycloneDxSbomGenerator] writes the SBOM. It also makes the [OpenVexDocument], which tells
/// vulnerability scanners which advisories the user's patches fix.
package org.asaman.evidence;
