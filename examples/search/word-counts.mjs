// Stands in for an embedding model: a text's vector counts its words, so texts that share words are near.
import { crc32 } from 'node:zlib';

export const DIMENSIONS = 1536;

function embed(text) {
  const vector = new Array(DIMENSIONS).fill(0);
  for (const word of text.toLowerCase().match(/\w+/g)) vector[crc32(word) % DIMENSIONS]++;
  return vector;
}

export const wordCounts = {
  embedQuery: async text => embed(text),
  embedDocuments: async texts => texts.map(embed),
};
