// The vector store of LangChain.js, with filters on its metadata.    node langchain.mjs redis://HOST:PORT
import assert from 'node:assert/strict';
import { RedisVectorStore } from '@langchain/redis';
import { createClient } from 'redis';
import { wordCounts } from './word-counts.mjs';

const redisClient = await createClient({ url: process.argv[2] }).connect();
const store = new RedisVectorStore(wordCounts, {
  redisClient,
  indexName: 'example-recipes',
  customSchema: { course: { type: 'TAG' }, minutes: { type: 'NUMERIC' } },
});
const recipe = (pageContent, course, minutes) => ({ pageContent, metadata: { course, minutes } });
const texts = found => found.map(([page]) => page.pageContent);
const nearest = async (text, count) => texts(await store.similaritySearchWithScore(text, count));

await store.addDocuments([recipe('tomato soup', 'starter', 30), recipe('pasta with tomato sauce', 'main', 20)]);
// The store numbers new keys by the count of documents in FT.INFO, so that count must be up to date.
await store.addDocuments([recipe('apple pie', 'dessert', 90)]);
assert.deepEqual(await nearest('tomato soup', 5), ['tomato soup', 'pasta with tomato sauce', 'apple pie']);
const [[, distance]] = await store.similaritySearchWithScore('tomato', 1);
assert.ok(Math.abs(distance - (1 - Math.SQRT1_2)) < 1e-6, `the cosine distance is ${distance}`);

const tomato = await wordCounts.embedQuery('tomato');
const filtered = async filter => texts(await store.similaritySearchVectorWithScoreAndMetadata(tomato, 5, filter));
assert.deepEqual(await filtered({ course: 'main' }), ['pasta with tomato sauce']);
assert.deepEqual(await filtered({ minutes: { min: 25 } }), ['tomato soup', 'apple pie']);
assert.deepEqual(await filtered({ course: ['main', 'dessert'] }), ['pasta with tomato sauce', 'apple pie']);

await store.addDocuments([recipe('onion soup', 'starter', 60)], { keys: [`${store.keyPrefix}0`] });
await store.delete({ ids: ['2'] });
assert.deepEqual(await nearest('tomato', 5), ['pasta with tomato sauce', 'onion soup']);

await store.delete({ deleteAll: true });
assert.equal(await store.checkIndexExists(), false);
assert.deepEqual(await redisClient.keys(`${store.keyPrefix}*`), []);
await redisClient.quit();
