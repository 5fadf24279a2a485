package org.asaman.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a test that guards no promise and no security check, such as the test of a hint. CI runs
/// only one of three shares of these tests for each commit. See [TestShareFilter].
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Rotating {}
