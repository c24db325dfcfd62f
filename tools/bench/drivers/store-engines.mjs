// Runs one engine of `bench store-engines` under the load of a Streams store, and prints the measurements as JSON.
// Arguments: the engine, an empty data directory, the number of keys, and the directory in which the peer engines are
// installed.
import { createRequire } from 'node:module'
import { setImmediate as nextTurn } from 'node:timers/promises'

const [name, path, keysText, peersFolder] = process.argv.slice(2)
const keyCount = Number(keysText)
const require = createRequire(`${peersFolder}/`)
/** A Streams task yields to the event loop after this many records. */
const SLICE = 4096

/**
 * Each engine has synchronous `get` and `put`, an `endSlice` that flushes buffered writes, and a `save` that makes all
 * writes durable.
 */
const engines = {
  async ottla() {
    const built = (file) => import(`../../../packages/${file}.js`)
    const { StateDirectory } = await built('streams/dist/disk/state-directory')
    const { NodeClock, NodeRandom } = await built('platform/dist/node/index')
    const world = { clock: new NodeClock(), random: new NodeRandom() }
    const state = await (await StateDirectory.open({ applicationId: 'bench', stateDir: path, ...world })).openTask(
      '0_0',
    )
    const rows = state.persistentRows('store')
    return {
      get: (key) => rows.get(key),
      put: (key, value) => rows.set(key, value),
      endSlice: () => state.spill(),
      save: () => state.checkpoint(new Map()),
    }
  },

  async lmdb() {
    const db = require('lmdb').open({ path, encoding: 'binary', noSync: true })
    const write = (slice) => db.transactionSync(() => slice.forEach((value, key) => void db.put(key, value)))
    const save = () => new Promise((resolve) => db.sync(resolve))
    return { ...buffered((key) => db.getBinaryFast(key), write), save }
  },

  async 'classic-level'() {
    const db = new (require('classic-level').ClassicLevel)(path, {
      valueEncoding: 'buffer',
      cacheSize: 32 << 20,
      writeBufferSize: 16 << 20,
    })
    await db.open()
    const write = (slice) => {
      const batch = db.batch()
      for (const [key, value] of slice) batch.put(key, value)
      return batch.write()
    }
    return { ...buffered((key) => db.getSync(key), write), save: () => db.put('saved', Buffer.of(1), { sync: true }) }
  },
}

/** Buffers the writes of a slice into one batch, which is the fastest way to write to lmdb and classic-level. */
function buffered(read, write) {
  const slice = new Map()
  return {
    get: (key) => slice.get(key) ?? read(key),
    put: (key, value) => slice.set(key, value),
    async endSlice() {
      if (slice.size > 0) await write(slice)
      slice.clear()
    },
  }
}

const engine = await engines[name]()

async function pass(step, work) {
  const [startMs, cpu] = [performance.now(), process.cpuUsage()]
  for (let index = 1; index <= keyCount; index++) {
    work(`key-${(index * step) % keyCount}`)
    if (index % SLICE === 0) await Promise.all([engine.endSlice(), nextTurn()])
  }
  await engine.endSlice()
  await engine.save()
  const { user, system } = process.cpuUsage(cpu)
  return {
    recordsPerSecond: (1000 * keyCount) / (performance.now() - startMs),
    cpuPerMillion: (user + system) / keyCount,
    peakMb: process.resourceUsage().maxRSS / 1000,
  }
}

const newValue = (key) => Buffer.from(key.padStart(100, 'value '))
function read(key) {
  if (engine.get(key)?.length !== 100) throw new Error(`${name} has lost ${key}`)
}

// Prime step sizes make each pass visit every key once, in a different order.
const measures = {
  'write new keys': await pass(7919, (key) => engine.put(key, newValue(key))),
  'read, then write': await pass(104_729, (key) => {
    read(key)
    engine.put(key, newValue(key))
  }),
  read: await pass(1_299_709, read),
}
process.stdout.write(JSON.stringify(measures), () => process.exit(0))
