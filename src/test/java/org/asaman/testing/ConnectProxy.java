package org.asaman.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// An HTTP CONNECT proxy for HTTPS tests. It requires a given `Proxy-Authorization` header, and
/// tunnels each connection to the requested port on the loopback interface.
public final class ConnectProxy implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final String requiredAuthorization;
  private final int rejectionStatus;
  private final Queue<String> requestLines = new ConcurrentLinkedQueue<>();

  public ConnectProxy(String requiredAuthorization) throws IOException {
    this(requiredAuthorization, 407);
  }

  public ConnectProxy(String requiredAuthorization, int rejectionStatus) throws IOException {
    this.rejectionStatus = rejectionStatus;
    this.requiredAuthorization = requiredAuthorization;
    Thread.ofVirtual().start(this::acceptConnections);
  }

  public String authority() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  /// Returns the request line of each request received, such as `CONNECT host:443 HTTP/1.1`.
  public List<String> requestLines() {
    return List.copyOf(requestLines);
  }

  @Override
  public void close() throws IOException {
    server.close();
  }

  private void acceptConnections() {
    try {
      while (true) {
        Socket client = server.accept();
        Thread.ofVirtual().start(() -> handleConnection(client));
      }
    } catch (IOException _) {
      // The server socket was closed, so the proxy is shutting down.
    }
  }

  private void handleConnection(Socket client) {
    try (client) {
      List<String> lines = readRequestHead(client);
      requestLines.add(lines.getFirst());
      if (!lines.contains("Proxy-Authorization: " + requiredAuthorization)) {
        writeAscii(client, "HTTP/1.1 " + rejectionStatus + " No\r\nContent-Length: 0\r\n\r\n");
        return;
      }
      String target = lines.getFirst().split(" ")[1];
      int port = Integer.parseInt(target.substring(target.lastIndexOf(':') + 1));
      try (Socket upstream = new Socket(InetAddress.getLoopbackAddress(), port)) {
        writeAscii(client, "HTTP/1.1 200 Yes\r\n\r\n");
        Thread responseCopier = Thread.ofVirtual().start(() -> forwardBytes(upstream, client));
        forwardBytes(client, upstream);
        responseCopier.join();
      }
    } catch (IOException | InterruptedException _) {
      // Ignore the error. The client socket gets closed, which signals the failure to the client.
    }
  }

  /// Reads the request line and headers. Reads without buffering, so that no tunneled bytes are
  /// consumed.
  private static List<String> readRequestHead(Socket client) throws IOException {
    StringBuilder text = new StringBuilder();
    while (!text.toString().endsWith("\r\n\r\n")) {
      int nextByte = client.getInputStream().read();
      if (nextByte < 0) {
        throw new IOException("no request");
      }
      text.append((char) nextByte);
    }
    return List.of(text.toString().strip().split("\r\n"));
  }

  private static void writeAscii(Socket client, String text) throws IOException {
    client.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static void forwardBytes(Socket source, Socket destination) {
    try {
      source.getInputStream().transferTo(destination.getOutputStream());
      destination.shutdownOutput();
    } catch (IOException _) {
      // Ignore the error. The sockets get closed later, which signals the failure to both ends.
    }
  }
}
