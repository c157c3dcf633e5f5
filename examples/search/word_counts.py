"""Stands in for an embedding model: a text's vector counts its words, so texts that share words are near."""
import re
import zlib

DIMENSIONS = 384


def embed(text):
    vector = [0.0] * DIMENSIONS
    for word in re.findall(r"\w+", text.lower()):
        vector[zlib.crc32(word.encode()) % DIMENSIONS] += 1
    return vector
