package org.asaman.testing;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/// Leaves out the [Rotating] tests that belong to another share than the system property `share`,
/// which is 1, 2 or 3. Without that property, every test runs.
public final class TestShareFilter implements PostDiscoveryFilter {
  static final int SHARE_COUNT = 3;

  @Override
  public FilterResult apply(TestDescriptor test) {
    Integer share = Integer.getInteger("share");
    return FilterResult.includedIf(
        share == null
            || !(test.getSource().orElse(null) instanceof MethodSource method)
            || runsIn(share, method));
  }

  static boolean runsIn(int share, MethodSource test) {
    return !test.getJavaMethod().isAnnotationPresent(Rotating.class)
        || Math.floorMod(test.getMethodName().hashCode(), SHARE_COUNT) + 1 == share;
  }
}
