package org.asaman.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/// Marks a slow test, which CI leaves to `./check all`. Use it for a test that takes more than
/// about five seconds alone, like the `heavy` marker of the end-to-end tests.
@Tag("heavy")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface Heavy {}
