package org.asaman.engine.execution.remote;

import build.bazel.remote.execution.v2.Reapi;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelRegistry;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;

/// A connection to one server: its channel, the headers of every call, and what a failed call
/// becomes.
final class GrpcConnection implements AutoCloseable {
  /// A slow line still carries this many bytes a second.
  private static final long SLOWEST = 64 << 10;

  /// No message is larger, nor any batch.
  private static final int LARGEST_MESSAGE = 64 << 20;

  final RemoteConnectionOptions access;
  final RetryPolicy patience;
  final GrpcRetrier retry;
  private final ManagedChannel channel;
  private final Channel calls;

  /// How many bytes of content went there and came from there, as it was before any compression.
  final LongAdder sent = new LongAdder();

  final LongAdder received = new LongAdder();

  GrpcConnection(RemoteConnectionOptions access, String program, RetryPolicy patience) {
    this.access = access;
    this.patience = patience;
    this.channel = channel(access);
    this.retry =
        new GrpcRetrier(
            access.toString(), patience, access.headers().values(), channel::resetConnectBackoff);
    this.calls =
        ClientInterceptors.intercept(
            channel, MetadataUtils.newAttachHeadersInterceptor(headers(access, program)));
  }

  private static ManagedChannel channel(RemoteConnectionOptions access) {
    try {
      return Grpc.newChannelBuilderForAddress(
              access.address().host(), access.address().port(), credentials(access))
          .maxInboundMessageSize(LARGEST_MESSAGE)
          .disableRetry()
          .build();
    } catch (IOException
        | IllegalArgumentException
        | ManagedChannelRegistry.ProviderNotFoundException e) {
      String why = e instanceof IOException io ? ProblemFormatter.why(io) : String.valueOf(e.getMessage());
      throw new AsamanException(
          new Problem.RemoteFailed(
              access.toString(),
              "its certificates cannot be used (" + why.lines().findFirst().orElse("") + ")",
              "name PEM files with --remote-ca, --remote-cert and --remote-key"),
          e);
    }
  }

  private static ChannelCredentials credentials(RemoteConnectionOptions access) throws IOException {
    if (!access.address().tls()) {
      return InsecureChannelCredentials.create();
    }
    TlsChannelCredentials.Builder builder = TlsChannelCredentials.newBuilder();
    if (access.authorities().isPresent()) {
      builder.trustManager(access.authorities().get().toFile());
    }
    if (access.certificate().isPresent()) {
      File key = access.key().or(access::certificate).map(Path::toFile).orElseThrow();
      builder.keyManager(access.certificate().get().toFile(), key);
    }
    return builder.build();
  }

  private static Metadata headers(RemoteConnectionOptions access, String program) {
    Metadata headers = new Metadata();
    for (var header : access.headers().entrySet()) {
      headers.put(
          Metadata.Key.of(header.getKey(), Metadata.ASCII_STRING_MARSHALLER), header.getValue());
    }
    String[] words = program.split(" ", 2);
    headers.put(
        Metadata.Key.of(
            "build.bazel.remote.execution.v2.requestmetadata-bin", Metadata.BINARY_BYTE_MARSHALLER),
        Reapi.RequestMetadata.newBuilder()
            .setToolDetails(
                Reapi.ToolDetails.newBuilder()
                    .setToolName(words[0])
                    .setToolVersion(words.length > 1 ? words[1] : ""))
            .setToolInvocationId(UUID.randomUUID().toString())
            .build()
            .toByteArray());
    return headers;
  }

  String instance() {
    return access.address().instance();
  }

  /// A stub that may be used without a time limit.
  <S extends AbstractStub<S>> S stub(Function<Channel, S> maker) {
    return maker.apply(calls);
  }

  /// A stub for one call that moves so many bytes.
  <S extends AbstractStub<S>> S stub(Function<Channel, S> maker, long bytes) {
    Duration limit = patience.answer().plusSeconds(bytes / SLOWEST);
    return maker.apply(calls).withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
