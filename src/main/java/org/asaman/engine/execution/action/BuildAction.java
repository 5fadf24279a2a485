package org.asaman.engine.execution.action;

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
    ExecutionProperties executionProperties,
    BuildTimeouts timeouts) {
  public BuildAction(
      Digest command,
      Digest inputRoot,
      String salt,
      ExecutionProperties executionProperties,
      Duration timeout) {
    this(command, inputRoot, salt, executionProperties, BuildTimeouts.of(timeout));
  }

  /// Returns the timeout for a remote build. asaman cannot watch a remote log for activity, so the
  /// idle timeout limits the whole run.
  public Duration remoteTimeout() {
    return timeouts.idle();
  }

  public byte[] toBytes() {
    return toBytes(executionProperties.overrides());
  }

  /// Serializes this action to protobuf, with `properties` in place of its `executionProperties`.
  public byte[] toBytes(SortedMap<String, String> properties) {
    Reapi.Action.Builder message =
        Reapi.Action.newBuilder()
            .setCommandDigest(DigestProtobufConverter.toProto(command))
            .setInputRootDigest(DigestProtobufConverter.toProto(inputRoot))
            .setSalt(ByteString.copyFromUtf8(salt));
    if (!properties.isEmpty()) {
      Reapi.Platform.Builder platform = Reapi.Platform.newBuilder();
      properties.forEach((name, value) ->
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
