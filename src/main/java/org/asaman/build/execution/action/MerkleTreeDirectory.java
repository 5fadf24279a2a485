package org.asaman.build.execution.action;

import build.bazel.remote.execution.v2.Reapi;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.digest.Digest;

/// The entries of one directory in a Merkle tree, by name. This is the `Directory` of Bazel's
/// Remote Execution API.
public record MerkleTreeDirectory(SortedMap<String, Node> nodes) {

  public sealed interface Node {
    record File(Digest content, boolean executable) implements Node {
      /// Creates a file that is not executable.
      public File(Digest content) {
        this(content, /* executable= */ false);
      }
    }

    /// A subdirectory.
    ///
    /// @param message the digest of the protobuf message that lists the subdirectory's entries. Do
    ///   not rename this field, because its name is saved to disk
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
                    .setDigest(DigestProtobufConverter.toProto(content))
                    .setIsExecutable(executable));
        case Node.Folder(Digest digest) ->
            directory.addDirectories(
                Reapi.DirectoryNode.newBuilder()
                    .setName(name)
                    .setDigest(DigestProtobufConverter.toProto(digest)));
        case Node.Link(String target) ->
            directory.addSymlinks(Reapi.SymlinkNode.newBuilder().setName(name).setTarget(target));
      }
    });
    return directory.build().toByteArray();
  }

  public static MerkleTreeDirectory parse(byte[] bytes) throws IOException {
    Reapi.Directory directory = Reapi.Directory.parseFrom(bytes);
    SortedMap<String, Node> nodes = new TreeMap<>();
    for (var file : directory.getFilesList()) {
      Digest content = DigestProtobufConverter.fromProto(file.getDigest());
      nodes.put(file.getName(), new Node.File(content, file.getIsExecutable()));
    }
    for (var folder : directory.getDirectoriesList()) {
      nodes.put(
          folder.getName(), new Node.Folder(DigestProtobufConverter.fromProto(folder.getDigest())));
    }
    directory
        .getSymlinksList()
        .forEach(link -> nodes.put(link.getName(), new Node.Link(link.getTarget())));
    return new MerkleTreeDirectory(nodes);
  }
}
