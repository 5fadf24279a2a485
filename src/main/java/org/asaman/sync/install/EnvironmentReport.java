package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.List;

/// Lists what an environment lacks, and the packages and files in it that asaman could not verify.
///
/// @param packages the packages that asaman did not install, or whose layout it does not know
/// @param startup the files of these packages that run when Python starts
/// @param dataFiles the data files that belong to no package
/// @param missingDependencies the packages that an installed one requires, but that are not
///   installed
public record EnvironmentReport(
    Path folder,
    List<String> packages,
    List<String> startup,
    List<String> dataFiles,
    List<String> missingDependencies) {}
