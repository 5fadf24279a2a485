# Python runs this text at every start, and passes `sitedir`. An import, or any more code, would cost time.
import os

site = globals()["sitedir"] + "/"
try:
    with open(site + "_asaman_guard/times.txt", "rb", 0) as file:
        count, total, *watched = file.read().decode().split("\n")
    is_unchanged = sum([os.stat(site + path).st_mtime_ns for path in watched]) == int(total)
except (OSError, ValueError):
    is_unchanged = False
if not is_unchanged or "".join(os.listdir(site)).count(".dist-info") != int(count):
    __import__("_asaman_guard").check_packages(is_unchanged)
