"""Prints hnswlib's rate at the smallest ef that reaches a recall. Hnswlib.java puts the data beside this file."""
import statistics
import sys
import time
from pathlib import Path

import hnswlib
import numpy

ROUNDS = 3

here = Path(__file__).parent
dimensions, m, ef_construction, k, ef_max = map(int, sys.argv[1:6])
recall_goal = float(sys.argv[6])
documents = numpy.fromfile(here / "documents", "<f4").reshape(-1, dimensions)
queries = numpy.fromfile(here / "queries", "<f4").reshape(-1, dimensions)
neighbors = numpy.loadtxt(here / "neighbors", int).reshape(-1, k)


def seconds_of(work):
    start = time.perf_counter()
    work()
    return time.perf_counter() - start


index = hnswlib.Index("l2", dimensions)
index.init_index(len(documents), M=m, ef_construction=ef_construction)
index.set_num_threads(1)
build_seconds = seconds_of(lambda: index.add_items(documents))

for ef in range(k, ef_max + 1):
    index.set_ef(ef)
    found, _ = index.knn_query(queries[: len(neighbors)], k)
    recall = sum(len(set(a) & set(b)) for a, b in zip(found.tolist(), neighbors.tolist())) / neighbors.size
    if recall >= recall_goal:
        break

rate = len(queries) / statistics.median(seconds_of(lambda: index.knn_query(queries, k)) for _ in range(ROUNDS))
print(f"hnswlib: built after {build_seconds:.1f} s; ef {ef} has a recall of {recall:.4f}; {rate:,.0f} searches/s")
