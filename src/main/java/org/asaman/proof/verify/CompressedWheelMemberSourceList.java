package org.asaman.proof.verify;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.util.AbstractList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.zip.InflaterInputStream;
import org.asaman.formats.archive.ZlibWriter;
import org.asaman.proof.model.WheelMemberSource;
import tools.jackson.databind.json.JsonMapper;

/// The origins of a wheel's files, compressed until a report reads them. A large lock has millions.
final class CompressedWheelMemberSourceList extends AbstractList<WheelMemberSource> {
  private final String packed;
  private final int size;
  private volatile WeakReference<List<WheelMemberSource>> unpacked = new WeakReference<>(null);

  CompressedWheelMemberSourceList(String packed, int size) {
    this.packed = packed;
    this.size = size;
  }

  static String pack(List<WheelMemberSource> origins) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      ZlibWriter.write(JsonMapper.shared().writeValueAsBytes(origins), bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private List<WheelMemberSource> unpack() {
    List<WheelMemberSource> origins = unpacked.get();
    if (origins == null) {
      InputStream json =
          new InflaterInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(packed)));
      origins = List.of(JsonMapper.shared().readValue(json, WheelMemberSource[].class));
      unpacked = new WeakReference<>(origins);
    }
    return origins;
  }

  @Override
  public WheelMemberSource get(int index) {
    return unpack().get(index);
  }

  @Override
  public Iterator<WheelMemberSource> iterator() {
    return unpack().iterator();
  }

  @Override
  public int size() {
    return size;
  }
}
