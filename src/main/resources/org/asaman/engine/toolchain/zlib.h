/* Lets code that is written for zlib use zlib-ng, whose functions conda-forge builds under other names. */
#include <zlib-ng.h>

#define z_stream zng_stream
#define deflateInit2 zng_deflateInit2
#define deflateSetDictionary zng_deflateSetDictionary
#define deflate zng_deflate
#define deflateEnd zng_deflateEnd
#define inflateInit zng_inflateInit
#define inflate zng_inflate
#define inflateEnd zng_inflateEnd
/* zlib-ng gives this answer where it is built to replace zlib. */
#define zlibVersion() "1.3.1.zlib-ng"
