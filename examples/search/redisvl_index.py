"""An index of products with RedisVL, in hashes and in JSON.    python redisvl_index.py redis://HOST:PORT"""
import sys

from redisvl.extensions.router import Route, SemanticRouter
from redisvl.index import SearchIndex
from redisvl.query import AggregateHybridQuery, CountQuery, FilterQuery, TextQuery, VectorQuery, VectorRangeQuery
from redisvl.query.filter import Geo, GeoRadius, Num, Tag, Text
from redisvl.redis.utils import array_to_buffer
from redisvl.utils.vectorize import CustomVectorizer

from word_counts import DIMENSIONS, embed

URL = sys.argv[1]
VECTOR = {"dims": DIMENSIONS, "algorithm": "hnsw", "distance_metric": "cosine", "datatype": "float32"}
FIELDS = [
    {"name": "sku", "type": "tag"},
    {"name": "title", "type": "text"},
    {"name": "brand", "type": "tag", "attrs": {"index_missing": True}},
    {"name": "price", "type": "numeric", "attrs": {"sortable": True}},
    {"name": "shop", "type": "geo"},
    {"name": "embedding", "type": "vector", "attrs": VECTOR},
]
PRODUCTS = [
    {"sku": "boots", "title": "red hiking boots", "brand": "north-peak", "price": 120, "shop": "13.40,52.52"},
    {"sku": "socks", "title": "warm wool hiking socks", "brand": "north-peak", "price": 15, "shop": "2.35,48.86"},
    {"sku": "kettle", "title": "steel kettle", "price": 40, "shop": "13.38,52.51"},
]


def load(index, products):
    def with_vector(product):
        vector = embed(product["title"])
        is_json = index.storage_type.value == "json"
        return {**product, "embedding": vector if is_json else array_to_buffer(vector, "float32")}

    index.load([with_vector(product) for product in products], id_field="sku")


def finds(index, query, *skus):
    found = [row["sku"] for row in index.query(query)]
    assert found == list(skus), f"{query} has found {found}"


def by_price(condition):
    return FilterQuery(condition, ["sku"], sort_by="price")


def search_in_each_way(index):
    boots = embed("hiking boots")
    finds(index, VectorQuery(boots, "embedding", ["sku"]), "boots", "socks", "kettle")
    finds(index, VectorQuery(boots, "embedding", ["sku"], Num("price") < 100, num_results=1), "socks")
    finds(index, VectorRangeQuery(boots, "embedding", ["sku"], distance_threshold=0.7), "boots", "socks")
    finds(index, by_price((Tag("brand") == "north-peak") & (Text("title") % "hik*")), "socks", "boots")
    finds(index, by_price(Geo("shop") == GeoRadius(13.4, 52.5, 10, "km")), "kettle", "boots")
    finds(index, by_price(Tag("brand").is_missing()), "kettle")
    # With its default stop words, RedisVL would download a list of them.
    finds(index, TextQuery("wool hiking", "title", return_fields=["sku"], stopwords=None), "socks", "boots")
    hybrid = AggregateHybridQuery("red", "title", boots, "embedding", return_fields=["sku"], stopwords=None)
    finds(index, hybrid, "boots", "socks", "kettle")


def keep_products(storage_type):
    name = f"example-products-{storage_type}"
    schema = {"index": {"name": name, "prefix": name, "storage_type": storage_type}, "fields": FIELDS}
    index = SearchIndex.from_dict(schema, redis_url=URL)
    index.create(overwrite=True, drop=True)
    load(index, PRODUCTS)
    search_in_each_way(index)

    # This index gets its schema from FT.INFO.
    existing = SearchIndex.from_existing(name, redis_url=URL)
    assert existing.schema.field_names == index.schema.field_names
    load(existing, [{**PRODUCTS[0], "price": 10}])
    existing.drop_keys(existing.key("socks"))
    finds(index, by_price(Num("price") < 50), "boots", "kettle")
    index.clear()
    assert index.query(CountQuery("*")) == 0
    index.delete()
    assert not index.exists()


def route_questions():
    routes = [
        Route(name="billing", references=["refund my order", "wrong invoice"], distance_threshold=0.5),
        Route(name="shipping", references=["where is my parcel"], distance_threshold=0.5),
    ]
    router = SemanticRouter("example-router", routes, CustomVectorizer(embed), redis_url=URL)
    assert router("please refund my order").name == "billing"
    assert router("nice weather").name is None
    router.delete()


keep_products("hash")
keep_products("json")
route_questions()
