package org.asaman.proof.evidence;

import java.util.LinkedHashMap;
import java.util.Map;
import org.asaman.proof.model.GitRepositoryCheckResult;

/// What statements and bills of materials say of a comparison with the repository.
final class GitRepositoryCheckSbomProperties {
  private GitRepositoryCheckSbomProperties() {}

  static Map<String, String> of(GitRepositoryCheckResult outcome) {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("result", outcome.status().toString());
    facts.put("what", outcome.summary());
    outcome
        .source()
        .ifPresent(source -> {
          facts.put("url", source.repository());
          facts.put("claimed-by", source.claimedBy().toString());
          facts.put("commit", source.commit().orElse(""));
          facts.put("tag", source.tag().orElse(""));
          facts.put("branch", source.branch().orElse(""));
          facts.put("folder", source.folder());
        });
    facts.values().removeIf(String::isEmpty);
    return facts;
  }
}
