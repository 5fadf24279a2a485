package org.asaman.engine.buildenv.resolver;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Supplies the URL of the index that installers use when none is configured, by querying uv.
public record DefaultIndexUrlSupplier(Path uv, HostFileCache hostFileCache)
    implements Supplier<IndexUrl> {
  private static final Pattern DEFAULT_INDEX_PATTERN =
      Pattern.compile("--default-index\\s.*?(https://[\\w.-]+/simple)\\b", Pattern.DOTALL);

  @Override
  public IndexUrl get() {
    return IndexUrl.of(
        hostFileCache.getOrRun(
            "default index of " + uv,
            () -> new HostFileCache.ProgramOutput(readUrlFromUvHelp(), Optional.of(List.of(uv)))));
  }

  /// Extracts the default index URL from `uv pip compile --help`. That command needs no
  /// interpreter, cache or network.
  private String readUrlFromUvHelp() {
    List<String> command = List.of(uv.toString(), "pip", "compile", "--help");
    try {
      Matcher matcher =
          DEFAULT_INDEX_PATTERN.matcher(
              new ChildProcess(command, Map.of(), Path.of(""), "", Duration.ofSeconds(30))
                  .run()
                  .stdout());
      if (matcher.find()) {
        return matcher.group(1);
      }
    } catch (IOException | TimeoutException e) {
      throw UvRunner.launchError(uv, e);
    }
    throw new AsamanException(
        new Problem.BadTool(uv.toString(), "names no default index", "pass --index-url URL"));
  }
}
