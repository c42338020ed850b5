// LMDB hangs under Wine, even without Kafkette. Preloading this file keeps a broker's checkpoints in
// a plain file instead, so that its logs on disk can be tested. It does not support Streams' stores.
const { existsSync, readFileSync, renameSync, writeFileSync } = require('node:fs')
const Module = require('node:module')
const { deserialize, serialize } = require('node:v8')

function open({ path }) {
  const file = `${path}.stand-in`
  const values = existsSync(file) ? deserialize(readFileSync(file)) : new Map()

  return {
    getRange: () => [...values].map(([key, value]) => ({ key, value })),
    // A negative size keeps the store from reserving space in LMDB's file.
    getStats: () => ({ lastPageNumber: 0, pageSize: -1e9 }),
    put: async (key, value) => values.set(key, value),
    remove: async (key) => values.delete(key),
    close: async () => undefined,
    async batch(write) {
      write()
      writeFileSync(`${file}.new`, serialize(values))
      renameSync(`${file}.new`, file)
    },
  }
}

const load = Module._load
Module._load = (name, ...rest) => (/(^|[/\\])lmdb$/.test(name) ? { open } : load(name, ...rest))
