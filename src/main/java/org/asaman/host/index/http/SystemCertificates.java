package org.asaman.host.index.http;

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
import org.asaman.host.process.OperatingSystem;

/// Loads CA certificates, including corporate ones, from the Windows certificate store or the macOS
/// keychain.
final class SystemCertificates {
  /// The offset of the pointer to the certificate's bytes in the `CERT_CONTEXT` struct on 64-bit
  /// Windows.
  private static final int DATA_POINTER_OFFSET = 8;

  private static final int DATA_LENGTH_OFFSET = 16;

  private SystemCertificates() {}

  static List<Certificate> load() {
    return switch (OperatingSystem.current()) {
      case LINUX -> List.of();
      case MACOS ->
          Stream.of("KeychainStore-ROOT", "KeychainStore")
              .flatMap(type -> loadKeychain(type).stream())
              .toList();
      case WINDOWS -> loadWindowsRootStore();
    };
  }

  /// Loads the certificates of a macOS keychain. Java exposes only those marked as trusted.
  private static List<Certificate> loadKeychain(String type) {
    List<Certificate> certificates = new ArrayList<>();
    try {
      KeyStore store = KeyStore.getInstance(type);
      store.load(null, null);
      for (String alias : Collections.list(store.aliases())) {
        if (store.isCertificateEntry(alias)) {
          certificates.add(store.getCertificate(alias));
        }
      }
    } catch (GeneralSecurityException | IOException _) {
      // This Java runtime cannot read the keychain.
    }
    return certificates;
  }

  /// Loads the Windows root certificates by calling `crypt32.dll` directly. asaman's minimal Java
  /// runtime lacks the JDK module that normally reads them.
  @SuppressWarnings("restricted")
  private static List<Certificate> loadWindowsRootStore() {
    List<Certificate> certificates = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      SymbolLookup library = SymbolLookup.libraryLookup("crypt32", arena);
      FunctionDescriptor signature =
          FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.ADDRESS, ValueLayout.ADDRESS);
      MethodHandle openStore =
          Linker.nativeLinker()
              .downcallHandle(library.findOrThrow("CertOpenSystemStoreA"), signature);
      MethodHandle nextCertificate =
          Linker.nativeLinker()
              .downcallHandle(library.findOrThrow("CertEnumCertificatesInStore"), signature);
      // The certificate store is never closed, which is harmless because a run opens it only once
      // or twice.
      MemorySegment store =
          (MemorySegment) openStore.invokeExact(MemorySegment.NULL, arena.allocateFrom("ROOT"));
      if (store.address() == 0) {
        return certificates;
      }
      for (MemorySegment context =
              (MemorySegment) nextCertificate.invokeExact(store, MemorySegment.NULL);
          context.address() != 0;
          context = (MemorySegment) nextCertificate.invokeExact(store, context)) {
        MemorySegment fields = context.reinterpret(DATA_LENGTH_OFFSET + Integer.BYTES);
        MemorySegment derBytes =
            fields
                .get(ValueLayout.ADDRESS, DATA_POINTER_OFFSET)
                .reinterpret(fields.get(ValueLayout.JAVA_INT, DATA_LENGTH_OFFSET));
        parse(derBytes.toArray(ValueLayout.JAVA_BYTE)).ifPresent(certificates::add);
      }
    } catch (Throwable _) {
      // The Windows certificate store is unreadable. The caller still has the CA bundle shipped
      // with pip.
    }
    return certificates;
  }

  private static Optional<Certificate> parse(byte[] derBytes) {
    try {
      return Optional.of(
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(derBytes)));
    } catch (CertificateException _) {
      return Optional.empty(); // Some old root certificates are malformed.
    }
  }
}
