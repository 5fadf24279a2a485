package org.asaman.machinecode.function;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Compiles small sample C functions with GCC into assembly text that [GnuAssemblerRunner] accepts.
final class GccAssemblySamples {
  private static final String C_SOURCE =
      """
      #pragma GCC visibility push(hidden)
      typedef unsigned long size;
      typedef float four __attribute__((vector_size(16)));
      struct object { long count; void (*release)(struct object *); struct object *next; char kind; short bits : 5; };
      struct block { long words[40]; };
      long callee(long, ...);
      extern int variable;
      size hash(const unsigned char *text, size n) { size h = 5381; while (n--) h = (h << 5 | h >> 59) * 33 ^ *text++; return h; }
      int compare(const char *a, const char *b) { while (*a && *a == *b) a++, b++; return *a - *b; }
      int search(const int *all, int n, int key) {
        for (int low = 0; low < n;) { int mid = (low + n) / 2; if (all[mid] == key) return mid; if (all[mid] < key) low = mid + 1; else n = mid; }
        return -1;
      }
      unsigned divisor(unsigned a, unsigned b) { while (b) { unsigned rest = a % b; a = b; b = rest; } return a; }
      long clamp(long n, long low, long high) { return n < low ? low : n > high ? high : n / 7; }
      void drop(struct object *o) { if (o && --o->count == 0) o->release(o); }
      long visit(struct object *o, long sum) { for (; o; o = o->next) sum += callee(o->kind, o->bits++, sum); return sum + variable++; }
      int choose(int n) { switch (n) { case 0: return callee(1) + 1; case 4: return variable; case 9: return callee(n, 2.5); default: return n > 20; } }
      long swap(long *p, long n) { long old = *p; while (!__atomic_compare_exchange_n(p, &old, old * n, 0, 5, 5)); return __atomic_fetch_add(p + 1, old, 5); }
      unsigned __int128 wide(unsigned __int128 a, unsigned __int128 b, int n) { return (a * b + a) << (n & 127); }
      int bits(size n, unsigned m) { return __builtin_ctzl(n) + __builtin_clz(m) + __builtin_bswap32(m) + (m >> 8 & 255) + (n >> (m & 63) & 1); }
      int sum(int a, int b, int *out) { return __builtin_add_overflow(a, b, out) || __builtin_mul_overflow(*out, b, out); }
      void copy(struct block *to, struct block *from) { to[0] = *from; to[1] = (struct block) {0}; }
      double mean(const float *all, int n) { double s = 0; for (int i = 0; i < n; i++) s += all[i]; return n ? s / n : -1.5; }
      long rounded(double x, float y) { return x > y ? x + 0.5 : __builtin_sqrt(-x); }
      four mix(four a, four b, float c) { a[0] = c; b[2] = a[3]; return a * b + a; }
      void pair(long *to, long a, long b) { to[0] += a; to[1] += b; }
      long local(long n) { long words[3] = {n, n + 1, 0}; callee((long) words); return words[0] - words[2]; }
      """;

  private static final Pattern FUNCTION_BODY = Pattern.compile("(?ms)^\\w+:$(.*?)\\.size");

  private GccAssemblySamples() {}

  static List<String> compileToAssembly(Path directory) throws Exception {
    String command =
        "gcc -O2 -S -masm=intel -fpie -fno-jump-tables -fno-reorder-blocks-and-partition -fno-stack-protector -fno-math-errno -mstringop-strategy=rep_8byte -xc - -o -";
    String assembly =
        CompilerAndEmulatorRunner.runAndReadStdout(directory, C_SOURCE, command.split(" ", -1));
    return FUNCTION_BODY
        .matcher(assembly.replace("\"", "")) // GCC 16 puts the names of symbols in quotes.
        .results()
        .map(function ->
            function
                .group(1)
                .replaceAll("\\.LC\\d+", "constant")
                .replace(".L", "@")
                .lines()
                .map(line -> line.strip().replace('\t', ' ').toLowerCase(Locale.ROOT))
                .filter(line -> !line.isEmpty() && !line.startsWith("."))
                .collect(Collectors.joining("; ")))
        .toList();
  }
}
