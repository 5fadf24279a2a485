package org.asaman.engine.execution.action;

import build.bazel.remote.execution.v2.Reapi;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.SortedMap;
import org.asaman.formats.digest.Digest;

/// Every input that can change a wheel's bytes, as REAPI's `Action`; its digest is the key of the
/// action cache.
///
/// The `salt` holds what stands outside the input root: the interpreter's fingerprint and, for
/// platform wheels, the toolchain's. The time limit is no part of the digest: it changes whether
/// there is a result, never which.
public record Action(
    Digest command, Digest inputRoot, String salt, ExecutionProperties conditions, ActionTimeout limit) {
  public Action(
      Digest command, Digest inputRoot, String salt, ExecutionProperties conditions, Duration timeout) {
    this(command, inputRoot, salt, conditions, ActionTimeout.of(timeout));
  }

  /// The limit where nobody sees the output in time, as on a build server.
  public Duration timeout() {
    return limit.silent();
  }

  public byte[] toBytes() {
    return toBytes(conditions.properties());
  }

  /// The bytes of the same action with other platform properties.
  public byte[] toBytes(SortedMap<String, String> properties) {
    Reapi.Action.Builder message =
        Reapi.Action.newBuilder()
            .setCommandDigest(DigestProtos.message(command))
            .setInputRootDigest(DigestProtos.message(inputRoot))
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

  public Action withTimeout(Duration other) {
    return new Action(command, inputRoot, salt, conditions, other);
  }

  public Action withSalt(String other) {
    return new Action(command, inputRoot, other, conditions, limit);
  }
}
