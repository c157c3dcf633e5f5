// The clients of Node.js for ClientsSoak, with the settings of docs/clients.md. Arguments: the client, then the nodes.
const {setTimeout: pause} = require('node:timers/promises');
const {Queue, Worker} = require('bullmq');
const Redis = require('ioredis');
const {createSentinel} = require('redis');

const [kind, ...hosts] = process.argv.slice(2);
const sentinels = hosts.map(host => ({host, port: 26379}));
const options = {sentinels, name: 'mymaster', failoverDetector: true, connectTimeout: 1000, sentinelCommandTimeout: 1000};

async function repeat(word, step) {
  for (let number = 0; ; number++) {
    await step(number).then(() => console.log(word, number), console.error);
    await pause(50);
  }
}

const clients = {
  async ioredis() {
    const client = new Redis({...options, socketTimeout: 1000}).on('error', console.error);
    await repeat('done', () => client.incr(kind));
  },
  async 'node-redis'() {
    const socket = {connectTimeout: 1000, socketTimeout: 2000};
    const client = createSentinel({
      sentinelRootNodes: sentinels,
      name: 'mymaster',
      sentinelClientOptions: {socket, pingInterval: 500},
      nodeClientOptions: {socket, pingInterval: 500},
    });
    await client.on('error', console.error).connect();
    await repeat('done', () => client.incr(kind));
  },
  async bullmq() {
    const connection = {...options, socketTimeout: 2000};
    new Worker('jobs', async job => console.log('done', job.data.number), {connection, drainDelay: 1})
      .on('error', console.error);
    const queue = new Queue('jobs', {connection}).on('error', console.error);
    await repeat('sent', number => queue.add('job', {number}, {removeOnComplete: true}));
  },
};
clients[kind]();
