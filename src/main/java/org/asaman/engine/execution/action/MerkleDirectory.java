package org.asaman.engine.execution.action;

import build.bazel.remote.execution.v2.Reapi;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.digest.Digest;

/// One folder of an input root, as REAPI's `MerkleDirectory`: what is in it, by name.
public record MerkleDirectory(SortedMap<String, Node> nodes) {

  public sealed interface Node {
    record File(Digest content, boolean executable) implements Node {
      /// Creates a file that is not executable.
      public File(Digest content) {
        this(content, /* executable= */ false);
      }
    }

    /// A folder, by the digest of its own message.
    record Folder(Digest message) implements Node {}

    record Link(String target) implements Node {}
  }

  public byte[] toBytes() {
    Reapi.Directory.Builder directory = Reapi.Directory.newBuilder();
    nodes.forEach((name, node) -> {
      switch (node) {
        case Node.File(Digest content, boolean executable) ->
            directory.addFiles(
                Reapi.FileNode.newBuilder()
                    .setName(name)
                    .setDigest(DigestProtos.message(content))
                    .setIsExecutable(executable));
        case Node.Folder(Digest message) ->
            directory.addDirectories(
                Reapi.DirectoryNode.newBuilder()
                    .setName(name)
                    .setDigest(DigestProtos.message(message)));
        case Node.Link(String target) ->
            directory.addSymlinks(Reapi.SymlinkNode.newBuilder().setName(name).setTarget(target));
      }
    });
    return directory.build().toByteArray();
  }

  public static MerkleDirectory read(byte[] bytes) throws IOException {
    Reapi.Directory directory = Reapi.Directory.parseFrom(bytes);
    SortedMap<String, Node> nodes = new TreeMap<>();
    for (var file : directory.getFilesList()) {
      Digest content = DigestProtos.digest(file.getDigest());
      nodes.put(file.getName(), new Node.File(content, file.getIsExecutable()));
    }
    for (var folder : directory.getDirectoriesList()) {
      nodes.put(folder.getName(), new Node.Folder(DigestProtos.digest(folder.getDigest())));
    }
    directory
        .getSymlinksList()
        .forEach(link -> nodes.put(link.getName(), new Node.Link(link.getTarget())));
    return new MerkleDirectory(nodes);
  }
}
