package org.asaman.host.index.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NetrcTest {
  @TempDir Path folder;

  private Netrc parseNetrc(String text) throws IOException {
    return Netrc.load(Map.of("NETRC", Files.writeString(folder.resolve("netrc"), text).toString()));
  }

  @Test
  void parsesCommentsQuotesAndMultilineEntries() throws IOException {
    Netrc netrc =
        parseNetrc(
            """
            # machine commented login no password no
            machine One.example login me password p#1
            machine two.example
              login "my name"
              account ignored
              password "a \\"b\\""
            machine three.example login token
            """);

    assertThat(netrc.credentialsOrDefault("one.EXAMPLE")).contains("me:p#1");
    assertThat(netrc.credentialsOrDefault("two.example")).contains("my name:a \"b\"");
    assertThat(netrc.credentialsOrDefault("three.example")).contains("token:");
    assertThat(netrc.credentialsOrDefault("commented")).isEmpty();
  }

  @Test
  void usesDefaultEntryForUnlistedHosts() throws IOException {
    Netrc netrc = parseNetrc("machine a login x password y default login d password e");

    assertThat(netrc.credentialsOrDefault("a")).contains("x:y");
    assertThat(netrc.credentialsOrDefault("b")).contains("d:e");
  }

  @Test
  void skipsMacdefBlocks() throws IOException {
    Netrc netrc =
        parseNetrc(
            "macdef init\nmachine evil login a password b\n\nmachine good login c password d\n");

    assertThat(netrc.credentialsOrDefault("evil")).isEmpty();
    assertThat(netrc.credentialsOrDefault("good")).contains("c:d");
  }

  @Test
  void findsNetrcInHomeFolder() throws IOException {
    Files.writeString(folder.resolve(".netrc"), "machine h login a password b");

    assertThat(Netrc.load(Map.of("HOME", folder.toString())).credentialsOrDefault("h"))
        .contains("a:b");
    assertThat(Netrc.load(Map.of()).credentialsOrDefault("h")).isEmpty();
  }

  @Test
  void ignoresFileWithInvalidUtf8() throws IOException {
    Path file = Files.write(folder.resolve("netrc"), new byte[] {(byte) 0xff, (byte) 0xfe});

    assertThat(Netrc.load(Map.of("NETRC", file.toString())).credentialsOrDefault("h")).isEmpty();
  }
}
