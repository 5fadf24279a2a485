package org.asaman.cluster;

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
import org.asaman.build.execution.remote.RemoteConnectionOptions;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;

/// A gRPC channel to one server, with the headers, timeouts and retry handling for its calls.
final class GrpcConnection implements AutoCloseable {
  /// The throughput of a slow network, used to scale timeouts with the size of a transfer.
  private static final long MIN_BYTES_PER_SECOND = 64 << 10;

  /// The size limit for inbound messages, including batches of blobs.
  private static final int MAX_MESSAGE_BYTES = 64 << 20;

  final RemoteConnectionOptions options;
  final RetryPolicy retryPolicy;
  final GrpcRetrier retrier;
  private final ManagedChannel channel;
  private final Channel channelWithHeaders;

  /// The total size of the uploaded blobs, before compression.
  final LongAdder bytesSent = new LongAdder();

  final LongAdder bytesReceived = new LongAdder();

  GrpcConnection(
      RemoteConnectionOptions options, String clientNameAndVersion, RetryPolicy retryPolicy) {
    this.options = options;
    this.retryPolicy = retryPolicy;
    this.channel = openChannel(options);
    this.retrier =
        new GrpcRetrier(
            options.toString(),
            retryPolicy,
            options.headers().values(),
            channel::resetConnectBackoff);
    this.channelWithHeaders =
        ClientInterceptors.intercept(
            channel,
            MetadataUtils.newAttachHeadersInterceptor(buildHeaders(options, clientNameAndVersion)));
  }

  private static ManagedChannel openChannel(RemoteConnectionOptions options) {
    try {
      return Grpc.newChannelBuilderForAddress(
              options.url().host(), options.url().port(), loadCredentials(options))
          .maxInboundMessageSize(MAX_MESSAGE_BYTES)
          .disableRetry()
          .build();
    } catch (IOException
        | IllegalArgumentException
        | ManagedChannelRegistry.ProviderNotFoundException e) {
      String reason =
          e instanceof IOException io
              ? ProblemFormatter.describe(io)
              : String.valueOf(e.getMessage());
      throw new AsamanException(
          new Problem.RemoteFailed(
              options.toString(),
              Message.of("failed to load the TLS certificates")
                  .withCause(reason.lines().findFirst().orElse(""))
                  .withHints(
                      Hint.of(
                          "pass PEM files to `--remote-ca`, `--remote-cert` and `--remote-key`"))),
          e);
    }
  }

  private static ChannelCredentials loadCredentials(RemoteConnectionOptions options)
      throws IOException {
    if (!options.url().tls()) {
      return InsecureChannelCredentials.create();
    }
    TlsChannelCredentials.Builder builder = TlsChannelCredentials.newBuilder();
    if (options.caCertificates().isPresent()) {
      builder.trustManager(options.caCertificates().get().toFile());
    }
    if (options.clientCertificate().isPresent()) {
      File key = options.clientKey().or(options::clientCertificate).map(Path::toFile).orElseThrow();
      builder.keyManager(options.clientCertificate().get().toFile(), key);
    }
    return builder.build();
  }

  private static Metadata buildHeaders(
      RemoteConnectionOptions options, String clientNameAndVersion) {
    Metadata headers = new Metadata();
    for (var header : options.headers().entrySet()) {
      headers.put(
          Metadata.Key.of(header.getKey(), Metadata.ASCII_STRING_MARSHALLER), header.getValue());
    }
    String[] nameAndVersion = clientNameAndVersion.split(" ", 2);
    headers.put(
        Metadata.Key.of(
            "build.bazel.remote.execution.v2.requestmetadata-bin", Metadata.BINARY_BYTE_MARSHALLER),
        Reapi.RequestMetadata.newBuilder()
            .setToolDetails(
                Reapi.ToolDetails.newBuilder()
                    .setToolName(nameAndVersion[0])
                    .setToolVersion(nameAndVersion.length > 1 ? nameAndVersion[1] : ""))
            .setToolInvocationId(UUID.randomUUID().toString())
            .build()
            .toByteArray());
    return headers;
  }

  String instance() {
    return options.url().instance();
  }

  /// Creates a stub without a deadline.
  <S extends AbstractStub<S>> S stub(Function<Channel, S> stubFactory) {
    return stubFactory.apply(channelWithHeaders);
  }

  /// Creates a gRPC stub for a single call. The deadline is long enough to transfer `expectedBytes`
  /// over a slow network.
  <S extends AbstractStub<S>> S stub(Function<Channel, S> stubFactory, long expectedBytes) {
    Duration timeout = retryPolicy.callTimeout().plusSeconds(expectedBytes / MIN_BYTES_PER_SECOND);
    return stubFactory
        .apply(channelWithHeaders)
        .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
