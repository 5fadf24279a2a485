package org.asaman.engine.execution.action;

import build.bazel.remote.execution.v2.Reapi;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.SortedMap;
import org.asaman.formats.digest.Digest;

/// A REAPI `Action`: every input that can change a wheel's bytes. Its digest is the key of the
/// action cache.
///
/// @param salt covers the inputs outside the input root: the fingerprint of the interpreter and,
///   for platform wheels, of the toolchain
/// @param timeouts excluded from the digest, because a timeout can prevent a result but never
///   change it
public record Action(
    Digest command,
    Digest inputRoot,
    String salt,
    ExecutionProperties executionProperties,
    ActionTimeout timeouts) {
  public Action(
      Digest command,
      Digest inputRoot,
      String salt,
      ExecutionProperties executionProperties,
      Duration timeout) {
    this(command, inputRoot, salt, executionProperties, ActionTimeout.of(timeout));
  }

  /// Returns the timeout to use where the log cannot be watched live, as on a remote execution
  /// server.
  public Duration remoteTimeout() {
    return timeouts.silent();
  }

  public byte[] toBytes() {
    return toBytes(executionProperties.overrides());
  }

  /// Serializes this action with the given platform properties instead of its own.
  public byte[] toBytes(SortedMap<String, String> properties) {
    Reapi.Action.Builder message =
        Reapi.Action.newBuilder()
            .setCommandDigest(DigestProtos.toProto(command))
            .setInputRootDigest(DigestProtos.toProto(inputRoot))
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

  public Action withTimeout(Duration timeout) {
    return new Action(command, inputRoot, salt, executionProperties, timeout);
  }

  public Action withSalt(String newSalt) {
    return new Action(command, inputRoot, newSalt, executionProperties, timeouts);
  }
}
