package org.asaman.build.execution.action;

import build.bazel.remote.execution.v2.Reapi;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.SortedMap;
import org.asaman.formats.digest.Digest;

/// A command together with every input that can affect its result. This is the `Action` of Bazel's
/// Remote Execution API, and its digest is the cache key for the result.
///
/// @param salt extra text for the cache key. It identifies the Python interpreter and, for native
///   wheels, the compilers.
/// @param timeouts not part of the cache key, because a timeout never changes a successful result
public record BuildAction(
    Digest command,
    Digest inputRoot,
    String salt,
    SandboxExecutionSettings executionProperties,
    BuildTimeouts timeouts) {
  public BuildAction(
      Digest command,
      Digest inputRoot,
      String salt,
      SandboxExecutionSettings executionProperties,
      Duration timeout) {
    this(command, inputRoot, salt, executionProperties, BuildTimeouts.of(timeout));
  }

  /// Returns the maximum total duration of a remote build.
  ///
  /// For a local build, `timeouts.idle()` limits the time without log output. asaman cannot watch
  /// the log of a remote build, so the whole build counts as idle time.
  public Duration remoteTimeout() {
    return timeouts.idle();
  }

  public byte[] toBytes() {
    return toBytes(executionProperties.overrides());
  }

  /// Serializes this object as a protobuf `Action` message with the given platform properties.
  public byte[] toBytes(SortedMap<String, String> platformProperties) {
    Reapi.Action.Builder message =
        Reapi.Action.newBuilder()
            .setCommandDigest(DigestProtobufConverter.toProto(command))
            .setInputRootDigest(DigestProtobufConverter.toProto(inputRoot))
            .setSalt(ByteString.copyFromUtf8(salt));
    if (!platformProperties.isEmpty()) {
      Reapi.Platform.Builder platform = Reapi.Platform.newBuilder();
      platformProperties.forEach((name, value) ->
          platform.addProperties(
              Reapi.Platform.Property.newBuilder().setName(name).setValue(value)));
      message.setPlatform(platform);
    }
    return message.build().toByteArray();
  }

  public Digest digest() {
    return Digest.of(toBytes());
  }

  public BuildAction withTimeout(Duration timeout) {
    return new BuildAction(command, inputRoot, salt, executionProperties, timeout);
  }

  public BuildAction withSalt(String newSalt) {
    return new BuildAction(command, inputRoot, newSalt, executionProperties, timeouts);
  }
}
