// ./ringtail test chart: runs the commands and probes of the Helm chart and the Compose file in the container image.
// Its arguments are the image's file, and the names of the stories to run; without names it runs all.
import assert from 'node:assert/strict';
import {spawn} from 'node:child_process';
import fs from 'node:fs';
import https from 'node:https';
import {Load, members, using} from './clients.mjs';
import {Project} from './compose.mjs';
import {unpackImage} from './container.mjs';
import {directoryOf, GATEWAY, run, startNetwork, throwIfFailed, until, work} from './machine.mjs';
import {CHART, Release, render} from './release.mjs';

// Up to five nodes share this machine. So each is small, compiles little, and is patient with a node that gets no CPU.
const SMALL = {
  config: 'warm-up-max 0\npartitions 64\npeer-timeout 2000\nread-timeout 10000\nwrite-timeout 10000',
  env: [{name: 'RINGTAIL_JAVA_OPTS', value: '-XX:TieredStopAtLevel=1'}],
  resources: {limits: {memory: '512Mi'}},
  drainSeconds: 1,
};

async function step(title, action) {
  const begin = Date.now();
  const longestMillis = await action();
  throwIfFailed();
  const wait = typeof longestMillis === 'number' ? `; a client waited ${longestMillis} ms at most` : '';
  console.log(`ok: ${title} (${Math.round((Date.now() - begin) / 1000)} s${wait})`);
}

/** Waits until every pod sees the same members, all up: one for each pod, in the pod's zone. Returns their ids. */
async function oneCluster(release, login) {
  const wanted = release.pods.map(pod => `${pod.name} ${pod.labels['topology.kubernetes.io/zone']} up`).sort();
  let views;
  await until(`the members ${wanted}`, async () => {
    views = await Promise.all(release.pods.map(pod => members({...login, host: pod.host.address})));
    const seen = view => view.map(node => `${node.address.split('.')[0]} ${node.rack} ${node.state}`).sort();
    return views.every(view => String(seen(view)) === String(wanted));
  });
  const ids = views.map(view => view.map(node => node.id).sort());
  for (const each of ids) assert.deepEqual(each, ids[0]);
  return ids[0];
}

async function values() {
  await step('the chart passes helm lint, and refuses values that are wrong', () => {
    const refuses = (given, reason) => assert.throws(() => render('ringtail', 'shop', given), reason);
    const s3 = {encryptionKeySecret: 'key'};
    run('helm', 'lint', '--strict', CHART);
    refuses({replicas: 0}, /replicas/);
    refuses({replicaCount: 5}, /replicaCount/);
    refuses({backup: {to: 's3://bucket/a'}}, /encryptionKeySecret/);
    refuses({s3, restore: {from: 's3://bucket/a'}}, /needs replicas: 1/);
    refuses({s3, replicas: 1, restore: {from: 's3://bucket/a'}, backup: {to: 's3://bucket/a/'}}, /another backup.to/);
    refuses({replicas: 2}, /allow.twoReplicas/);
    refuses({auth: {enabled: false}, service: {type: 'LoadBalancer'}}, /allow.exposedWithoutPassword/);
    refuses({auth: {enabled: false}, service: {type: 'NodePort'}}, /allow.exposedWithoutPassword/);
    refuses({service: {loadBalancerSourceRanges: ['10.0.0.0/8']}}, /limits nothing/);
    refuses({tls: {authClients: true}}, /needs tls.existingSecret/);
    refuses({config: 'timeout 1\n Leave-On-Shutdown yes'}, /leave-on-shutdown/);
    refuses({config: 'daemonize yes'}, /daemonize/);
    refuses({drainSeconds: 120}, /above drainSeconds/);
  });

  await step('the optional values reach their objects', () => {
    const nodeAffinity = {preferredDuringSchedulingIgnoredDuringExecution: []};
    const objects = render('db', 'shop', {
      replicas: 2,
      allow: {twoReplicas: true},
      fullnameOverride: 'store',
      image: {digest: `sha256:${'0'.repeat(64)}`},
      service: {type: 'LoadBalancer', loadBalancerSourceRanges: ['10.0.0.0/8']},
      placement: {affinity: {nodeAffinity}},
      extraVolumes: [{name: 'users', secret: {secretName: 'users'}}],
      extraVolumeMounts: [{name: 'users', mountPath: '/etc/users'}],
      console: {enabled: true},
      networkPolicy: {enabled: true},
      metrics: {prometheusRule: {enabled: true}},
    });
    const spec = kind => objects.find(each => each.kind === kind && each.metadata.name === 'store').spec;
    const {affinity, volumes, containers: [node]} = spec('StatefulSet').template.spec;
    assert.deepEqual(Object.keys(affinity), ['nodeAffinity', 'podAntiAffinity']);
    assert.match(node.image, /@sha256:0+$/);
    assert.deepEqual([volumes.at(-1).name, node.volumeMounts.at(-1).name], ['users', 'users']);
    assert.equal(node.ports.at(-1).name, 'console');
    assert.deepEqual(spec('Service').loadBalancerSourceRanges, ['10.0.0.0/8']);
    assert.equal(spec('PodDisruptionBudget').maxUnavailable, 0);
    assert.deepEqual(spec('NetworkPolicy').ingress[1].from, [{podSelector: {}}]);
    for (const {expr} of spec('PrometheusRule').groups[0].rules) {
      assert.match(expr, /\{job="db",namespace="shop"/);
      assert.doesNotMatch(expr, /ringtail_\w+\b(?!\{job="db")/);
    }
  });
}

/** The password of a release with the usual values, and a client of each of its two Services. */
function access(release) {
  const login = {password: release.data('Secret', 'ringtail').password};
  const sentinels = [{host: release.host('ringtail-sentinel'), port: 26379}];
  return {login, clients: [{...login, host: release.host('ringtail')}, {...login, sentinels, name: 'mymaster'}]};
}

async function restarts() {
  const release = new Release('ringtail');
  const load = new Load();
  let login, clients, ids;

  await step('three empty pods form one cluster', async () => {
    await release.apply(SMALL);
    ({login, clients} = access(release));
    ids = await oneCluster(release, login);
    await using({host: release.host('ringtail'), enableReadyCheck: false, protocol: 2}, client =>
      assert.rejects(client.get('key'), /NOAUTH/));
    assert.match(await release.pods[0].exec('ringtail', 'status'), /3 of 3 nodes up/);
  });

  await step('a rollout that trusts /readyz alone refuses no write', async () => {
    const before = [...release.pods];
    const longest = await load.during(clients, () => release.apply({...SMALL, config: `${SMALL.config}\ntimeout 77`}));
    assert.ok(release.pods.every(pod => !before.includes(pod)));
    await load.verify(clients[0]);
    return longest;
  });

  await step('all pods are deleted at once, and start on new addresses', async () => {
    await Promise.all(release.pods.map(pod => pod.terminate()));
    await Promise.all(release.pods.map((_, ordinal) => release.createPod(ordinal)));
    await release.allReady();
    await load.verify(clients[0]);
    assert.deepEqual(await oneCluster(release, login), ids);
  });

  await step("all pods crash, and start on each other's addresses", async () => {
    const addresses = release.pods.map(pod => pod.host.address);
    await Promise.all(release.pods.map(pod => pod.crash()));
    await Promise.all(addresses.map((_, ordinal) => release.createPod(ordinal, addresses[(ordinal + 1) % 3])));
    await release.allReady();
    await load.verify(clients[0]);
    assert.deepEqual(await oneCluster(release, login), ids);
  });

  await step('a pod returns empty, and the next one may stop as soon as it is ready', async () => {
    const longest = await load.during(clients, async () => {
      await release.pods[0].terminate();
      release.deleteClaim(0);
      await release.createPod(0);
      await release.allReady();
      await release.pods[1].terminate();
      await load.verify(clients[0]);
      await release.createPod(1);
      await release.allReady();
    });
    assert.equal((await oneCluster(release, login)).filter(id => ids.includes(id)).length, 2);
    return longest;
  });

  await step('while the first pod is down, an upgrade that would restart the others is refused', async () => {
    const others = release.pods.slice(1);
    await release.pods[0].terminate();
    await assert.rejects(release.apply(SMALL), /ringtail-0 is not ready/);
    assert.deepEqual(release.pods.slice(1), others);
    await release.createPod(0);
    await release.allReady();
  });

  await step('while a machine is silent, the other pods stay ready', async () => {
    const others = release.pods.slice(0, 2);
    await release.pods[2].crash();
    await until('the node to be down', async () => (await members(clients[0])).some(node => node.state === 'down'));
    await load.during(clients, async () => {
      for (const pod of others) assert.equal(await pod.probe(pod.main.readinessProbe), 200);
      await release.createPod(2);
      await release.allReady();
    });
  });
  await release.uninstall();
}

async function sizes() {
  const release = new Release('ringtail');
  const load = new Load();
  await release.apply(SMALL);
  const {login, clients} = access(release);
  const staying = [...release.pods];

  for (const [title, replicas] of [['grows', 5], ['shrinks', 3], ['grows again, on an old volume,', 4]]) {
    await step(`the cluster ${title} to ${replicas} nodes and restarts no pod`, async () => {
      const longest = await load.during(clients, () => release.apply({...SMALL, replicas}));
      await oneCluster(release, login);
      assert.ok(staying.every(pod => release.pods.includes(pod)));
      await load.verify(clients[0]);
      return longest;
    });
  }

  await step('an upgrade to fewer nodes than replicas of a key fails, and changes nothing', async () => {
    await assert.rejects(release.apply({...SMALL, replicas: 2, allow: {twoReplicas: true}}), /too few nodes would stay/);
    assert.equal((await oneCluster(release, login)).length, 4);
  });
  await release.uninstall();
}

/** The content of a Secret for TLS, with the names that docs/kubernetes.md asks for. */
function certificates(name) {
  const at = directoryOf('certificates');
  const request = (file, subject) => ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2',
    '-subj', `/CN=${subject}`, '-keyout', `${at}/${file}.key`, '-out', `${at}/${file}.crt`];
  run('openssl', ...request('ca', 'authority'));
  run('openssl', ...request('tls', name), '-CA', `${at}/ca.crt`, '-CAkey', `${at}/ca.key`,
    '-addext', 'basicConstraints=CA:FALSE',
    '-addext', `subjectAltName=DNS:${name}.shop.svc.cluster.local,DNS:${name}-sentinel.shop.svc.cluster.local,`
      + `DNS:*.${name}-nodes.shop.svc.cluster.local`);
  return Object.fromEntries(['ca.crt', 'tls.crt', 'tls.key'].map(file => [file, fs.readFileSync(`${at}/${file}`)]));
}

/** Starts SeaweedFS with the bucket "backups". */
async function startS3(accessKey, secretKey) {
  const actions = ['Admin', 'Read', 'Write', 'List'];
  const identities = [{name: 'test', credentials: [{accessKey, secretKey}], actions}];
  const at = directoryOf('s3', {'s3.json': JSON.stringify({identities})});
  const log = fs.openSync(`${work}/s3.out`, 'a');
  const server = spawn('weed', ['server', `-dir=${at}`, `-ip=${GATEWAY}`, '-master.volumeSizeLimitMB=64',
    '-master.telemetry=false', '-master.peers=none', '-volume.max=32', '-volume.minFreeSpace=0',
    '-filer.localSocket=filer.sock', '-s3.localSocket=s3.sock', '-s3', `-s3.config=${at}/s3.json`],
  {cwd: at, stdio: ['ignore', log, log]});
  const endpoint = `http://${GATEWAY}:8333`;
  await until('the S3 server', () => fetch(endpoint).then(() => true, () => false));
  const made = await fetch(`http://${GATEWAY}:8888/buckets/backups/`, {method: 'POST'});
  assert.ok(made.ok, await made.text());
  return {endpoint, stop: () => server.kill('SIGKILL')};
}

/** Asks a pod as the PodMonitor tells Prometheus to. */
function scrape(release, pod) {
  const [{port, path, scheme, basicAuth, tlsConfig}] = release.find('PodMonitor').spec.podMetricsEndpoints;
  const value = ({name, key}) => release.data('Secret', name)[key];
  const options = {
    auth: `${value(basicAuth.username)}:${value(basicAuth.password)}`,
    servername: tlsConfig.serverName,
    ca: value(tlsConfig.ca.secret),
    cert: value(tlsConfig.cert.secret),
    key: value(tlsConfig.keySecret),
  };
  return new Promise((resolve, reject) => https
    .get(`${scheme}://${pod.host.address}:${pod.port(port)}${path}`, options, answer => resolve(answer.toArray()))
    .on('error', reject)).then(parts => parts.join(''));
}

async function secure() {
  const password = 'a "long" pass\\word, $HOME größer\nport 1';
  const files = certificates('db-ringtail');
  const secrets = {
    login: {password, 'cluster-secret': "it's secret", 'metrics-user': 'scraper', 'metrics-password': 'for metrics'},
    certificate: files,
    aws: {AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: 'test-secret', AWS_REGION: 'us-east-1',
      AWS_EC2_METADATA_DISABLED: 'true'},
    key: {'encryption-key': run('openssl', 'rand', '-hex', '32')},
  };
  const bucket = await startS3(secrets.aws.AWS_ACCESS_KEY_ID, secrets.aws.AWS_SECRET_ACCESS_KEY);
  const s3 = {endpoint: bucket.endpoint, credentialsSecret: 'aws', encryptionKeySecret: 'key'};
  const given = {
    ...SMALL,
    s3,
    auth: {existingSecret: 'login'},
    tls: {existingSecret: 'certificate', authClients: true},
    metrics: {podMonitor: {enabled: true}},
    backup: {to: 's3://backups/shop'},
  };
  const release = new Release('db', secrets);
  const tls = {ca: files['ca.crt'], cert: files['tls.crt'], key: files['tls.key']};
  const login = {password, tls: {...tls, servername: release.host('db-ringtail')}};
  const sentinels = [{host: release.host('db-ringtail-sentinel'), port: 26379}];
  const clients = [
    {password, tls, host: release.host('db-ringtail')},
    {password, tls, sentinels, name: 'mymaster', sentinelTLS: tls, enableTLSForSentinelMode: true},
  ];
  const load = new Load();

  await step('with TLS and a password, four pods form one cluster and shrink to three', async () => {
    await release.apply({...given, replicas: 4});
    await oneCluster(release, login);
    const longest = await load.during(clients, () => release.apply(given));
    await oneCluster(release, login);
    return longest;
  });

  await step('the PodMonitor can scrape', async () => {
    assert.match(await scrape(release, release.pods[0]), /^ringtail_ready 1/m);
  });

  await step('the job takes a backup', async () => {
    await release.runJob('backup', release.find('CronJob').spec.jobTemplate.spec);
  });
  await release.uninstall();

  await step('another release restores the backup into one node, and grows to three', async () => {
    const restored = new Release('new', secrets);
    const open = {...SMALL, s3, auth: {enabled: false}, sentinel: {enabled: false}};
    const client = {host: restored.host('new-ringtail')};
    await restored.apply({...open, replicas: 1, restore: {from: given.backup.to}});
    await load.verify(client);
    await load.during([client], async () => {});
    // A new pod must not go back to the backup.
    await restored.pods[0].terminate();
    await restored.createPod(0);
    await restored.allReady();
    const longest = await load.during([client], () => restored.apply(open));
    await oneCluster(restored, {});
    await load.verify(client);
    await restored.uninstall();
    return longest;
  });
  bucket.stop();
}

async function compose() {
  const login = {password: 'a long password'};
  const project = new Project(`requirepass "${login.password}"\ncluster-secret "another secret"\n${SMALL.config}\n`);
  const sentinels = project.services.map(host => ({host, port: 26379}));
  const clients = [{...login, host: 'ringtail'}, {...login, sentinels, name: 'mymaster'}];
  const load = new Load();
  const areThree = async () => {
    for (const host of project.services) {
      await until(`three members at ${host}`, async () => (await members({...login, host})).length === 3);
    }
  };

  await step('Compose: three empty containers form one cluster, and one returns empty', async () => {
    await project.up();
    await areThree();
    return load.during(clients, async () => {
      await project.down(['ringtail-1']);
      project.deleteVolume('data-1');
      await project.up();
    });
  });

  await step('Compose: all start again on new addresses', async () => {
    await project.down();
    await project.up();
    await areThree();
    await load.verify(clients[1]);
    await project.down();
  });
}

const stories = {values, restarts, sizes, secure, compose};
const [imageFile, ...names] = process.argv.slice(2);
try {
  for (const name of names) assert.ok(name in stories, `there is no story ${name}, only ${Object.keys(stories)}`);
  unpackImage(imageFile);
  await startNetwork();
  for (const name of names.length > 0 ? names : Object.keys(stories)) await stories[name]();
  process.exit(0);
} catch (failure) {
  console.error(failure);
  process.exit(1);
}
