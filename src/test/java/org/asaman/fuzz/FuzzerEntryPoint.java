package org.asaman.fuzz;

/// What the fuzzer calls: the reader that the system property `reader` names.
public final class FuzzerEntryPoint {
  private static final FuzzedParser PARSER = FuzzedParser.valueOf(System.getProperty("reader"));

  private FuzzerEntryPoint() {}

  public static void fuzzerTestOneInput(byte[] data) throws InterruptedException {
    PARSER.parseIgnoringExpectedErrors(data);
  }
}
