package org.asaman.engine.repair;

import java.util.List;
import org.asaman.engine.environment.ToolWheel;
import org.asaman.engine.frontend.Backend;
import org.asaman.engine.system.Repair;
import org.asaman.formats.buildrecord.BuildRecord;

/// What repairing made of a wheel, and of what.
///
/// @param wheel what came out, not yet checked nor canonical
public record Repaired(
    Repair asked,
    String before,
    Backend.Built wheel,
    List<ToolWheel> tools,
    List<String> stripped,
    List<BuildRecord.Graft> grafted,
    boolean cached) {}
