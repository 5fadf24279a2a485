/* Lets a bundled library find the system's certificates. It asks for Debian's file, and gets the first of these that exists. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static const char *const FILES[] = {
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/pki/tls/cert.pem",
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    "/etc/ssl/ca-bundle.pem",
    NULL,
};

static const char *on_this_system(const char *file) {
  if (file && strcmp(file, FILES[0]) == 0)
    for (const char *const *other = FILES; *other; other++)
      if (access(*other, F_OK) == 0) return *other;
  return file;
}

#ifdef FOR_fopen
FILE *asaman_fopen(const char *file, const char *mode) { return fopen(on_this_system(file), mode); }
#else
int X509_STORE_load_file(void *store, const char *file);
int asaman_X509_STORE_load_file(void *store, const char *file) { return X509_STORE_load_file(store, on_this_system(file)); }
#endif
