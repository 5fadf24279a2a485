package org.asaman.fuzz;

/// The fuzzer's entry point. Passes each input to the [FuzzedParser] named by the `reader` system
/// property.
public final class FuzzerEntryPoint {
  private static final FuzzedParser PARSER = FuzzedParser.valueOf(System.getProperty("reader"));

  private FuzzerEntryPoint() {}

  public static void fuzzerTestOneInput(byte[] data) throws InterruptedException {
    PARSER.parseIgnoringExpectedErrors(data);
  }
}
