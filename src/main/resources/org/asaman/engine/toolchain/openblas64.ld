/* numpy looks for the OpenBLAS with 64-bit integers under another name than conda-forge gives it. */
INPUT(-lopenblas64_)
