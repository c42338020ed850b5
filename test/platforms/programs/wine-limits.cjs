// node wine-limits.cjs lmdb|junctions: uses a feature without Kafkette, in a project that has lmdb.
const { mkdtempSync, readFileSync, symlinkSync, writeFileSync, writeSync } = require('node:fs')
const { tmpdir } = require('node:os')
const path = require('node:path')

// Loading the addon first keeps a broken installation from passing for a limit of Wine.
const { open } = require(path.resolve('node_modules/lmdb'))
const directory = mkdtempSync(path.join(tmpdir(), 'control-'))

const FEATURES = {
  lmdb() {
    const store = open({ path: path.join(directory, 'store.mdb') })
    store.putSync('key', 'works')
    return store.get('key')
  },
  junctions() {
    writeFileSync(path.join(directory, 'file'), 'works')
    symlinkSync(directory, path.join(directory, 'link'), 'junction')
    return readFileSync(path.join(directory, 'link/file'), 'utf8')
  },
}

writeSync(1, 'started\n')
writeSync(1, `${FEATURES[process.argv[2]]()}\n`)
