package org.asaman.proof.evidence;

import org.asaman.formats.resource.ClasspathResources;

/// Provides the CSS for colours, fonts and the page header that HTML reports, server pages and
/// attestation pages share.
public final class SharedHtmlStylesheet {
  private SharedHtmlStylesheet() {}

  public static String loadCss() {
    return ClasspathResources.text("proof/evidence/base.css");
  }
}
