package org.asaman.engine.git;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The branches and tags that a repository has now. Pull requests are left out: anyone can open
/// one.
public record Refs(List<Ref> branches, List<Ref> tags) {
  private static final List<String> MAIN = List.of("main", "master", "trunk", "develop");
  private static final Pattern LINE =
      Pattern.compile("([0-9a-f]{40})\trefs/(heads|tags)/([^\\s^]+)(\\^\\{})?");

  /// A branch or tag.
  ///
  /// @param object the commit, or the annotated tag that leads to it
  public record Ref(String name, String object, String commit) {}

  /// The branches with the usual names of a main branch, or the only branch.
  public List<Ref> mainBranches() {
    return branches.size() == 1
        ? branches
        : MAIN.stream()
            .flatMap(name -> branches.stream().filter(branch -> branch.name().equals(name)))
            .toList();
  }

  static Refs read(Git git, String remote) {
    Map<String, Ref> branches = new LinkedHashMap<>();
    Map<String, Ref> tags = new LinkedHashMap<>();
    git.lines(
        "",
        line -> {
          Matcher ref = LINE.matcher(line);
          if (ref.matches()) {
            (ref.group(2).equals("heads") ? branches : tags)
                .merge(
                    ref.group(3),
                    new Ref(ref.group(3), ref.group(1), ref.group(1)),
                    (tag, peeled) -> new Ref(tag.name(), tag.object(), peeled.commit()));
          }
        },
        "ls-remote",
        "--heads",
        "--tags",
        remote);
    return new Refs(List.copyOf(branches.values()), List.copyOf(tags.values()));
  }
}
