package org.asaman.build.buildenv.resolver;

import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.index.settings.IndexUrl;

/// Asks uv for the URL of its default package index, normally PyPI.
public record DefaultIndexUrlSupplier(Path uv, FileDependentResultCache fileCache)
    implements Supplier<IndexUrl> {
  private static final Pattern DEFAULT_INDEX_PATTERN =
      Pattern.compile("--default-index\\s.*?(https://[\\w.-]+/simple)\\b", Pattern.DOTALL);

  @Override
  public IndexUrl get() {
    return IndexUrl.of(
        fileCache.getOrRun(
            "default index of " + uv, () -> UvRunner.cacheable(uv, readUrlFromUvHelp())));
  }

  /// Reads uv's default index URL from the output of `uv pip compile --help`. This works even
  /// without Python, a cache or network access.
  private String readUrlFromUvHelp() {
    Matcher matcher =
        DEFAULT_INDEX_PATTERN.matcher(UvRunner.readOutput(uv, "pip", "compile", "--help"));
    if (matcher.find()) {
      return matcher.group(1);
    }
    throw new AsamanException(
        new Problem.BadTool(
            uv.toString(),
            "failed to detect uv's default index",
            Hint.of("pass the URL of your index with `--index-url`")));
  }
}
