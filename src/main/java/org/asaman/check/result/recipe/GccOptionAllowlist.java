package org.asaman.check.result.recipe;

import java.util.regex.Pattern;

/// The GCC options that asaman accepts from untrusted input, such as a published binary. These
/// options only tune code generation, and cannot inject code through a file, plugin, symbol or
/// macro value.
public final class GccOptionAllowlist {
  private static final Pattern ALLOWED_OPTION_PATTERN =
      Pattern.compile(
          String.join(
              "|",
              "-O[0-3sg]?",
              "-DNDEBUG",
              "-D_GLIBCXX_USE_CXX11_ABI=0",
              "-pthread",
              "-march=(x86-64(-v[234])?|nocona|core2|nehalem|haswell)",
              "-mtune=(generic|nocona|core2|nehalem|haswell)",
              "-m(64|sse[23]?|ssse3|sse4\\.[12]|avx2?|popcnt|(no-)?omit-leaf-frame-pointer)",
              "-f(no-)?(wrapv|strict-overflow|strict-aliasing|omit-frame-pointer|plt|common|exceptions)",
              "-f(no-)?(semantic-interposition|asynchronous-unwind-tables|function-sections|data-sections)",
              "-f(no-)?(tree-vectorize|unroll-loops|inline-functions|stack-clash-protection)",
              "-f(pic|PIC|stack-protector(-strong|-all)?|cf-protection(=(full|branch|return|none))?)",
              "-fvisibility=(hidden|default)"));

  private GccOptionAllowlist() {}

  public static boolean isAllowed(String option) {
    return ALLOWED_OPTION_PATTERN.matcher(option).matches();
  }
}
