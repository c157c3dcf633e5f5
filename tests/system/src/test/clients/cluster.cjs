// ioredis in cluster mode, for ClusterClientsSoak. Arguments: a node's port, and the milliseconds between
// refreshes or 0. Prints a line for each error.
const {setTimeout: pause} = require('node:timers/promises');
const {Cluster} = require('ioredis');

const [port, slotsRefreshInterval] = process.argv.slice(2).map(Number);
const client = new Cluster([{host: '127.0.0.1', port}], {slotsRefreshInterval}).on('error', console.error);

async function step(key, isPipelined) {
  await client.set(key, 'value');
  const [error, value] = isPipelined ? (await client.pipeline().get(key).exec())[0] : [null, await client.get(key)];
  if (value !== 'value') {
    throw error ?? new Error(`read ${value}`);
  }
}

(async () => {
  for (let number = 0; ; number++) {
    await step(`ioredis:${number}`, number % 2 === 0).catch(error => console.log(error.message));
    await pause(50);
  }
})();
