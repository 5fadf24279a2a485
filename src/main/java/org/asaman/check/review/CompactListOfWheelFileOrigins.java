package org.asaman.check.review;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.util.AbstractList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.zip.InflaterInputStream;
import org.apache.commons.io.function.Uncheck;
import org.asaman.formats.archive.ZlibWriter;
import org.asaman.gate.facts.WheelFileOrigin;
import tools.jackson.databind.json.JsonMapper;

/// A list that says which source file each file in a wheel came from. The list is kept compressed
/// in memory, because a large project's wheels can hold millions of files.
final class CompactListOfWheelFileOrigins extends AbstractList<WheelFileOrigin> {
  private final String compressedBase64;
  private final int size;
  private volatile WeakReference<List<WheelFileOrigin>> decompressedCache =
      new WeakReference<>(null);

  CompactListOfWheelFileOrigins(String compressedBase64, int size) {
    this.compressedBase64 = compressedBase64;
    this.size = size;
  }

  static String compress(List<WheelFileOrigin> memberSources) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Uncheck.run(
        () -> ZlibWriter.write(JsonMapper.shared().writeValueAsBytes(memberSources), bytes));
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private List<WheelFileOrigin> decompress() {
    List<WheelFileOrigin> memberSources = decompressedCache.get();
    if (memberSources == null) {
      InputStream jsonStream =
          new InflaterInputStream(
              new ByteArrayInputStream(Base64.getDecoder().decode(compressedBase64)));
      memberSources = List.of(JsonMapper.shared().readValue(jsonStream, WheelFileOrigin[].class));
      decompressedCache = new WeakReference<>(memberSources);
    }
    return memberSources;
  }

  @Override
  public WheelFileOrigin get(int index) {
    return decompress().get(index);
  }

  @Override
  public Iterator<WheelFileOrigin> iterator() {
    return decompress().iterator();
  }

  @Override
  public int size() {
    return size;
  }
}
