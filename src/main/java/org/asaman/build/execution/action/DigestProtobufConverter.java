package org.asaman.build.execution.action;

import build.bazel.remote.execution.v2.Reapi;
import com.google.protobuf.InvalidProtocolBufferException;
import org.asaman.formats.digest.Digest;

/// Converts digests to and from the protobuf messages of Bazel's Remote Execution API.
public final class DigestProtobufConverter {
  private DigestProtobufConverter() {}

  public static Reapi.Digest toProto(Digest digest) {
    return Reapi.Digest.newBuilder().setHash(digest.hash()).setSizeBytes(digest.size()).build();
  }

  public static Digest fromProto(Reapi.Digest message) throws InvalidProtocolBufferException {
    try {
      return new Digest(message.getHash(), message.getSizeBytes());
    } catch (IllegalArgumentException e) {
      throw new InvalidProtocolBufferException(String.valueOf(e.getMessage()));
    }
  }
}
