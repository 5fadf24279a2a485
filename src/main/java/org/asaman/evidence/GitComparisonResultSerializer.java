package org.asaman.evidence;

import java.util.LinkedHashMap;
import java.util.Map;
import org.asaman.gate.facts.GitRepositoryCheckResult;

/// Converts the result of comparing a release with its git repository into key-value properties for
/// attestations and SBOMs.
final class GitComparisonResultSerializer {
  private GitComparisonResultSerializer() {}

  static Map<String, String> toProperties(GitRepositoryCheckResult checkResult) {
    Map<String, String> properties = new LinkedHashMap<>();
    properties.put("result", checkResult.status().toString());
    properties.put("what", checkResult.summary());
    checkResult
        .source()
        .ifPresent(source -> {
          properties.put("url", source.repositoryUrl());
          properties.put("claimed-by", source.urlSource().toString());
          properties.put("commit", source.commit().orElse(""));
          properties.put("tag", source.tag().orElse(""));
          properties.put("branch", source.branch().orElse(""));
          properties.put("folder", source.subdirectory());
        });
    properties.values().removeIf(String::isEmpty);
    return properties;
  }
}
