# Python runs this text at every start, and passes `sitedir`. An import, or any more code, would cost time.
import os
import sys

site = globals()["sitedir"] + "/"
stat = os.stat


class AsamanGuard:
    """Finds no module, but notices before each import if a package has been installed since Python started."""

    time = stat(site).st_mtime_ns

    @classmethod
    def find_spec(cls, *_: object, **__: object) -> None:
        try:
            before, cls.time = cls.time, stat(site).st_mtime_ns
            if cls.time != before:
                __import__("_asaman_guard").check_packages(False)
        except (OSError, ImportError):
            pass  # The environment or the guard has been removed.


sys.meta_path.insert(0, AsamanGuard)
try:
    with open(site + "_asaman_guard/times.txt", "rb", 0) as file:
        count, total, *watched = file.read().decode().split("\n")
    is_unchanged = sum([stat(site + path).st_mtime_ns for path in watched]) == int(total)
except (OSError, ValueError):
    is_unchanged = False
if not is_unchanged or "".join(os.listdir(site)).count(".dist-info") != int(count):
    __import__("_asaman_guard").check_packages(is_unchanged)
