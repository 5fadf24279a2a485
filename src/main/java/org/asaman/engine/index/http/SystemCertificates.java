package org.asaman.engine.index.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.process.OperatingSystem;

/// The authorities that Windows and macOS keep outside of files, among them those of an employer.
final class SystemCertificates {
  /// Where `CERT_CONTEXT` has the address and the length of its certificate, on 64-bit Windows.
  private static final int ADDRESS_AT = 8;

  private static final int LENGTH_AT = 16;

  private SystemCertificates() {}

  static List<Certificate> all() {
    return switch (OperatingSystem.current()) {
      case LINUX -> List.of();
      case MACOS ->
          Stream.of("KeychainStore-ROOT", "KeychainStore")
              .flatMap(type -> keychain(type).stream())
              .toList();
      case WINDOWS -> ofWindows();
    };
  }

  /// Java offers only the certificates that the keychain marks as trusted.
  private static List<Certificate> keychain(String type) {
    List<Certificate> found = new ArrayList<>();
    try {
      KeyStore store = KeyStore.getInstance(type);
      store.load(null, null);
      for (String alias : Collections.list(store.aliases())) {
        if (store.isCertificateEntry(alias)) {
          found.add(store.getCertificate(alias));
        }
      }
    } catch (GeneralSecurityException | IOException _) {
      // This Java cannot read it.
    }
    return found;
  }

  /// Asks Windows itself: a small Java lacks the module for that.
  @SuppressWarnings("restricted")
  private static List<Certificate> ofWindows() {
    List<Certificate> found = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      SymbolLookup library = SymbolLookup.libraryLookup("crypt32", arena);
      FunctionDescriptor pointers =
          FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.ADDRESS, ValueLayout.ADDRESS);
      MethodHandle open =
          Linker.nativeLinker()
              .downcallHandle(library.findOrThrow("CertOpenSystemStoreA"), pointers);
      MethodHandle next =
          Linker.nativeLinker()
              .downcallHandle(library.findOrThrow("CertEnumCertificatesInStore"), pointers);
      // It stays open: the run reads it once or twice.
      MemorySegment store =
          (MemorySegment) open.invokeExact(MemorySegment.NULL, arena.allocateFrom("ROOT"));
      if (store.address() == 0) {
        return found;
      }
      for (MemorySegment context = (MemorySegment) next.invokeExact(store, MemorySegment.NULL);
          context.address() != 0;
          context = (MemorySegment) next.invokeExact(store, context)) {
        MemorySegment fields = context.reinterpret(LENGTH_AT + Integer.BYTES);
        MemorySegment encoded =
            fields
                .get(ValueLayout.ADDRESS, ADDRESS_AT)
                .reinterpret(fields.get(ValueLayout.JAVA_INT, LENGTH_AT));
        parse(encoded.toArray(ValueLayout.JAVA_BYTE)).ifPresent(found::add);
      }
    } catch (Throwable _) {
      // Then pip's certificates are all there is.
    }
    return found;
  }

  private static Optional<Certificate> parse(byte[] encoded) {
    try {
      return Optional.of(
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(encoded)));
    } catch (CertificateException _) {
      return Optional.empty(); // some old ones are malformed
    }
  }
}
