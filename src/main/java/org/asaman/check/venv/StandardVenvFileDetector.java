package org.asaman.check.venv;

import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.check.compare.filetree.DiskFileTree;
import org.asaman.check.input.venv.GuardFiles;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.rules.NonRuntimeFileDetector;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.project.PathCanonicalizer;

/// Recognizes files that are normal in a virtual environment but belong to no package, such as
/// `pyvenv.cfg`, `bin/activate` and `.DS_Store`.
record StandardVenvFileDetector(VirtualEnvironment environment) {
  /// The SHA-256 hashes of the `_virtualenv.pth` and `_virtualenv.py` files that uv and virtualenv
  /// 20.0 or later install.
  private static final Set<String> VIRTUALENV_HOOK_HASHES =
      Set.of(
          "69ac3d8f27e679c81b94ab30b3b56e9cd138219b1ba94a1fa3606d5a76a1433d",
          "684b8c07932ba4a84ac2e5ae9afe49ef04e92bac3d8d4191d455cf09d093e5fc",
          "6cf30c56faf2a55228914dbbd17f8088ed371ebb08f5e7fa6fd931f913fcaf1d", // written by uv
          // written by uv 0.12.21
          "cfb3db86aaa53bb62b5ff764970bec2d71c9228590a0ebec57f6ec926cc0bf1a",
          // written by uv 0.1.45
          "ee52b2e2e720a40885a6b4b90c40e28e5c70e550af74d5efd169eaa5db2a6f6f",
          // written by uv 0.4.0
          "e3e10c8a19a62a49928c139b8e6824eac92dcdda7639953bcd10921011cbbdff",
          "ce57d5e0d9b5d7356cb42da7450ba8f9359bdf693e335f4c921626943c77e64d",
          "c9199315871b11b12df226f890a38e66e63191e1adbfb11a66e6861151b33fca",
          "0aeb86546345c1d0fada097536e35525714d5cdbcc2d8eb3f9912a955044fcff",
          "0f20351ea7e90039c46d3fabdef991f28b1e3ff33eb13ee6f0d5cd21ea0e8b14",
          "bec6155ff7bfc88f8e79e481f27fd7ee0a3b40eeca9bfeb41f4c4b997b2f8100");

  /// Matches the names of activation scripts, and of virtualenvwrapper hooks such as
  /// `postactivate`.
  private static final Pattern ACTIVATION_SCRIPT_PATTERN =
      Pattern.compile(
          "(de)?activate(\\.(bat|csh|fish|nu|ps1|xsh))?|Activate\\.ps1|activate_this\\.py|pydoc\\.bat|(pre|post)(de)?activate|get_env_details");

  private static final Set<String> TOP_LEVEL_FILES =
      Set.of(
          VirtualEnvironment.CONFIG_FILE_NAME,
          VirtualEnvironment.MANIFEST_FILE_NAME,
          ".gitignore",
          ".lock",
          "CACHEDIR.TAG");

  /// Returns true for a harmless file that is a standard part of a virtual environment, such as
  /// `pyvenv.cfg` or the `lib64` symlink.
  boolean isStandardVenvFile(String path) {
    DiskFileTree files = environment.files();
    if (!files.isRegularFile(path)) {
      return path.equals("lib64")
          && PathCanonicalizer.of(files.toDiskPath(path))
              .equals(environment.realRoot().resolve("lib"));
    }
    String name =
        environment
            .findContainingSitePackages(path)
            .map(sitePackagesPath -> path.substring(sitePackagesPath.length()))
            .orElse("");
    // virtualenv leaves an empty `.virtualenv` marker file for each seed package, such as pip.
    return TOP_LEVEL_FILES.contains(path)
        || GuardFiles.isData(name)
        || (GuardFiles.hasPath(name) && GuardFiles.isCode(name, files.fingerprint(path).sha256()))
        || (name.matches("_virtualenv\\.(py|pth)")
            && VIRTUALENV_HOOK_HASHES.contains(files.fingerprint(path).sha256()))
        || (name.matches("[^/]+\\.virtualenv") && files.readBytes(path, 0).isPresent());
  }

  boolean isActivationScript(String path) {
    return ArchiveMemberPaths.parentDirectory(path).equals(VirtualEnvironment.scriptsDirectory())
        && environment.files().isRegularFile(path)
        && ACTIVATION_SCRIPT_PATTERN.matcher(ArchiveMemberPaths.fileName(path)).matches();
  }

  /// Returns true for a harmless file created by macOS Finder or Windows Explorer, such as
  /// `.DS_Store`.
  boolean isFileManagerMetadata(String path) {
    // Python cannot import `._a.py`, so that name is harmless. Other `._*` files are not: code that
    // loads `*.txt` would also load `._a.txt`.
    String name = ArchiveMemberPaths.fileName(path);
    return NonRuntimeFileDetector.isOsMetadataFileName(name)
        && (!name.startsWith("._") || name.endsWith(".py"))
        && environment
            .files()
            .readBytes(path)
            .filter(content -> NonRuntimeFileDetector.hasOsMetadataContent(name, content))
            .isPresent();
  }
}
