package org.asaman.proof.recipe;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.formats.buildrecord.BuildRecord;

/// The wheel that was built to compare a published one with.
///
/// @param action the SHA-256 of the action that gave it, which names all of its inputs
/// @param crates of Rust, as `NAME VERSION sha256:HASH`
/// @param libraries what a hermetic build bundled
public record RebuiltWheelInfo(
    String filename,
    String sha256,
    String action,
    List<String> crates,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<BuildRecord.Graft> libraries) {
  public static RebuiltWheelInfo of(PublishedWheelRebuilder.RebuiltWheel rebuiltWheel) {
    return new RebuiltWheelInfo(
        rebuiltWheel.fileName(),
        rebuiltWheel.digest().hash(),
        rebuiltWheel.actionDigest().hash(),
        rebuiltWheel.crates(),
        rebuiltWheel.libraries());
  }
}
