"""A semantic cache with RedisVL.    python semantic_cache.py redis://HOST:PORT"""
import sys

from redisvl.extensions.cache.llm import SemanticCache
from redisvl.utils.vectorize import CustomVectorizer

from word_counts import embed

cache = SemanticCache(
    "example-answers", redis_url=sys.argv[1], vectorizer=CustomVectorizer(embed), distance_threshold=0.2, ttl=3600
)
cache.store("What is the capital of France?", "Paris")

assert cache.check("The capital of France is what city?")[0]["response"] == "Paris"
assert cache.check("How tall is Mont Blanc?") == []

cache.delete()
