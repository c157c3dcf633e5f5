// A catalog of albums with Redis OM, in hashes and in JSON.    node redis-om.mjs redis://HOST:PORT
import assert from 'node:assert/strict';
import { createClient } from 'redis';
import { Repository, Schema, SearchError } from 'redis-om';

const FIELDS = {
  artist: { type: 'string' },
  title: { type: 'text', sortable: true },
  genres: { type: 'string[]' },
  year: { type: 'number', sortable: true },
  inStock: { type: 'boolean' },
  added: { type: 'date' },
  studio: { type: 'point' },
};
const LONDON = { longitude: -0.178, latitude: 51.532 };
const BERLIN = { longitude: 13.378, latitude: 52.505 };
const ALBUMS = {
  harbour: { artist: 'Ada & the Engines', title: 'Quiet Harbour Lights', genres: ['folk', 'pop'], year: 1994,
    inStock: true, added: new Date('2024-01-10'), studio: LONDON },
  trains: { artist: 'Nachtzug', title: 'Running Night Trains', genres: ['synth-pop'], year: 1981,
    inStock: false, added: new Date('2024-06-01'), studio: BERLIN },
  light: { artist: 'Nachtzug', title: 'Harbour Light', genres: ['synth-pop', 'folk'], year: 2003,
    inStock: true, added: new Date('2025-02-20'), studio: BERLIN },
};

async function finds(search, ...ids) {
  assert.deepEqual(await search.sortAscending('year').return.allIds({ pageSize: 2 }), ids, search.query);
}

async function searchByEachKindOfField(albums) {
  const where = field => albums.search().where(field);
  await finds(albums.search(), 'trains', 'harbour', 'light');
  await finds(where('artist').equals('Ada & the Engines'), 'harbour');
  await finds(where('artist').not.equals('Nachtzug'), 'harbour');
  await finds(where('genres').containsOneOf('synth-pop', 'jazz'), 'trains', 'light');
  await finds(where('title').matches('run train'), 'trains');
  await finds(where('title').matches('harb*'), 'harbour', 'light');
  await finds(where('title').matches('harbor', { fuzzyMatching: true }), 'harbour', 'light');
  await finds(where('title').exactly.matches('quiet harbour'), 'harbour');
  await finds(where('year').between(1990, 2003).and('genres').contains('pop'), 'harbour');
  await finds(where('inStock').false().or('added').after('2025-01-01'), 'trains', 'light');
  await finds(where('studio').inRadius(circle => circle.origin(13.4, 52.5).radius(5).kilometers), 'trains', 'light');
  assert.equal((await albums.search().return.max('year')).title, 'Harbour Light');
  // Redis OM knows a stop word in a phrase by the text of the error.
  await assert.rejects(where('title').exactly.matches('the harbour').return.all(), SearchError);
}

const redis = await createClient({ url: process.argv[2] }).connect();
for (const dataStructure of ['HASH', 'JSON']) {
  const albums = new Repository(new Schema(`example-album-${dataStructure}`, FIELDS, { dataStructure }), redis);
  await albums.createIndex();
  for (const [id, album] of Object.entries(ALBUMS)) await albums.save(id, album);
  await searchByEachKindOfField(albums);

  await albums.save({ ...(await albums.fetch('trains')), inStock: true });
  await albums.remove('harbour');
  await finds(albums.search().where('inStock').true(), 'trains', 'light');

  // A new index finds the keys that are there already.
  await albums.dropIndex();
  await assert.rejects(albums.search().return.count(), /no such index/);
  await albums.createIndex();
  assert.equal(await albums.search().return.count(), 2);
  await albums.remove('trains', 'light');
  await albums.dropIndex();
}
await redis.quit();
