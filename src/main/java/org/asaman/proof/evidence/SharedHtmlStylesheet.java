package org.asaman.proof.evidence;

import org.asaman.formats.resource.ClasspathResources;

/// The colours, type and header that reports, the server and evidence pages share.
public final class SharedHtmlStylesheet {
  private SharedHtmlStylesheet() {}

  public static String loadCss() {
    return ClasspathResources.text("proof/evidence/base.css");
  }
}
