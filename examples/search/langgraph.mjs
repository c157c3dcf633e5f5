// A LangGraph.js graph with checkpoints and a long-term store.    node langgraph.mjs redis://HOST:PORT
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { Annotation, Command, interrupt, START, StateGraph } from '@langchain/langgraph';
import { RedisSaver } from '@langchain/langgraph-checkpoint-redis';
import { RedisStore } from '@langchain/langgraph-checkpoint-redis/store';
import { DIMENSIONS, wordCounts } from './word-counts.mjs';

const url = process.argv[2];

function refundGraph(checkpointer) {
  const state = Annotation.Root({ steps: Annotation({ reducer: (old, more) => [...old, ...more], default: () => [] }) });
  return new StateGraph(state)
    .addNode('draft', () => ({ steps: ['drafted'] }))
    .addNode('approve', () => ({ steps: [interrupt('Refund?')] }))
    .addEdge(START, 'draft')
    .addEdge('draft', 'approve')
    .compile({ checkpointer });
}

async function checkpointSteps(graph, thread, options) {
  const steps = [];
  for await (const state of graph.getStateHistory(thread, options)) steps.push(state.metadata.step);
  return steps;
}

async function resumeAThreadOnAnotherConnection() {
  const thread = { configurable: { thread_id: randomUUID() } };
  const first = await RedisSaver.fromUrl(url);
  await refundGraph(first).invoke({ steps: ['asked'] }, thread);
  await first.end();

  const second = await RedisSaver.fromUrl(url);
  const graph = refundGraph(second);
  assert.deepEqual((await graph.getState(thread)).next, ['approve']);
  const end = await graph.invoke(new Command({ resume: 'approved' }), thread);
  assert.deepEqual(end.steps, ['asked', 'drafted', 'approved']);
  assert.deepEqual((await checkpointSteps(graph, thread)).toSorted(), [-1, 0, 1, 2]);
  assert.deepEqual(await checkpointSteps(graph, thread, { filter: { source: 'input' } }), [-1]);

  await graph.updateState(thread, { steps: ['paid'] });
  assert.equal((await graph.getState(thread)).values.steps.at(-1), 'paid');
  await second.deleteThread(thread.configurable.thread_id);
  assert.deepEqual(await checkpointSteps(graph, thread), []);
  await second.end();
}

async function recallMemories() {
  const store = await RedisStore.fromConnString(url, { index: { dims: DIMENSIONS, embed: wordCounts } });
  await store.setup();
  const ada = ['example', 'ada'];
  const keys = async options => (await store.search(ada, options)).map(item => item.key);
  await store.put(ada, 'food', { text: 'likes green tea and rice', weight: 2 });
  await store.put(ada, 'travel', { text: 'takes the night train', weight: 5 });
  assert.deepEqual(await keys({ query: 'which train', limit: 1 }), ['travel']);
  assert.deepEqual(await keys({ filter: { weight: { $lt: 3 } } }), ['food']);
  assert.deepEqual(await store.listNamespaces({ prefix: ['example'] }), [ada]);

  await store.put(ada, 'food', { text: 'likes black coffee', weight: 2 });
  assert.equal((await store.get(ada, 'food')).value.text, 'likes black coffee');
  assert.deepEqual(await keys({ query: 'coffee' }), ['food', 'travel']);
  await store.delete(ada, 'food');
  await store.delete(ada, 'travel');
  assert.deepEqual(await keys(), []);
  await store.close();
}

await resumeAThreadOnAnotherConnection();
await recallMemories();
