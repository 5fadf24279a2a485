"""`python -m asaman` is `asaman`."""

import os
import sys

# Python has put the current folder first, where others may have put modules.
if sys.path[0] == os.getcwd() != os.path.dirname(os.path.dirname(__file__)):
    del sys.path[0]

from asaman.launcher import main

main()
