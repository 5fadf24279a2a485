"""`python -m asaman` is `asaman`."""

from asaman.start import main

main()
