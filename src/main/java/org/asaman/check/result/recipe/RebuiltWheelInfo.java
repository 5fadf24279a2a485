package org.asaman.check.result.recipe;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import org.asaman.formats.buildrecord.BuildRecord;

/// Describes a wheel that was rebuilt for comparison with a published wheel.
///
/// @param action a SHA-256 that identifies the build command and all its inputs
/// @param crates the Rust crates that the build used, each as `NAME VERSION sha256:HASH`
/// @param libraries the shared libraries that the build bundled into the wheel
public record RebuiltWheelInfo(
    String filename,
    String sha256,
    String action,
    List<String> crates,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<BuildRecord.Graft> libraries) {}
