// A document search with LangChain.js.    node document-search.mjs redis://HOST:PORT
import assert from 'node:assert/strict';
import { FluentRedisVectorStore, Num, Tag } from '@langchain/redis';
import { createClient } from 'redis';
import { wordCounts } from './word-counts.mjs';

const redisClient = await createClient({ url: process.argv[2] }).connect();
const store = new FluentRedisVectorStore(wordCounts, {
  redisClient,
  indexName: 'example-handbook',
  customSchema: [{ name: 'team', type: 'tag' }, { name: 'year', type: 'numeric' }],
});

await store.addDocuments([
  { pageContent: 'Restore a backup from object storage', metadata: { team: 'ops', year: 2025 } },
  { pageContent: 'Restore a backup from tape', metadata: { team: 'ops', year: 2009 } },
  { pageContent: 'Claim travel expenses', metadata: { team: 'finance', year: 2025 } },
]);

const current = Tag('team').eq('ops').and(Num('year').gte(2020));
const found = await store.similaritySearch('How do I restore a backup?', 3, current);
assert.deepEqual(found.map(page => page.pageContent), ['Restore a backup from object storage']);

await store.delete({ deleteAll: true });
await redisClient.quit();
