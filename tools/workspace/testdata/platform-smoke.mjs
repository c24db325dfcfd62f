// Runs in a project that has installed Ottla's packages; see try-platform.mjs.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, openSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect, string, succeeded, topic } from '@ottla/client'
// @boundaries-ignore The temporary project installs this package.
import { KafkaStreams, StreamsBuilder } from '@ottla/streams'
import { startBroker } from '@ottla/testing'

const TIMEOUT_MS = 120_000
const CODECS = ['gzip', 'snappy', 'lz4', 'zstd']

async function until(what, find) {
  for (const deadlineMs = Date.now() + TIMEOUT_MS; Date.now() < deadlineMs; await sleep(100)) {
    const found = await find()
    if (found) return found
  }
  assert.fail(`timed out: ${what}`)
}

/** A test broker on disk compacts, deletes and reopens its logs, and a Streams application keeps its state. */
async function tryLibraries() {
  const directory = resolve('data', 'testing')
  const options = { directory, timeout: TIMEOUT_MS, settings: { 'log.cleaner.backoff.ms': 100 } }
  let kafka = await startBroker(options)
  const client = await connect({ bootstrapServers: kafka.bootstrapServers, logger: false })
  const configs = { 'cleanup.policy': 'compact', 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0' }
  const names = ['orders', 'counts', 'codecs', 'gone']
  succeeded(await client.admin.topics.create([{ name: 'prices', configs }, ...names.map((name) => ({ name }))]))

  const [pair] = await client.admin.topics.create([{ name: 'ORDERS' }])
  const ignoresCase = existsSync(resolve(directory, 'META.PROPERTIES'))
  assert.equal(pair.error?.errorName, ignoresCase ? 'INVALID_TOPIC_EXCEPTION' : undefined)

  for (const name of CODECS)
    await client.producer({ compressionType: name }).send('codecs', [{ value: name.repeat(1_000) }])
  await kafka.topic('codecs').expectRecords(CODECS.map((name) => name.repeat(1_000)))

  let priceCount = 0
  await until('compaction', async () => {
    await kafka.topic('prices').produce({ key: 'tea', value: String(++priceCount) })
    return (await kafka.topic('prices').records()).length < priceCount - 3
  })
  await kafka.topic('gone').produce('old')
  succeeded(await client.admin.topics.delete(['gone']))
  succeeded(await client.admin.topics.create([{ name: 'gone' }]))
  await client.close()

  for (const count of ['1', '2']) {
    const builder = new StreamsBuilder()
    builder
      .stream(topic('orders', { key: string(), value: string() }))
      .groupByKey()
      .count({ store: 'counts' })
      .toStream()
      .mapValues((value) => String(value))
      .to(topic('counts', { key: string(), value: string() }))
    const { bootstrapServers } = kafka
    const stateDir = resolve('data', 'state')
    const app = new KafkaStreams(builder.build(), { applicationId: 'count', bootstrapServers, stateDir, cacheMaxBytes: 0 })
    await app.start()
    await kafka.topic('orders').produce({ key: 'ann', value: 'tea' })
    await kafka.topic('counts').expectRecord({ key: 'ann', value: count })
    await app.close()
    assert.deepEqual(kafka.logs, [])
    await kafka.close()
    kafka = await startBroker(options)
  }
  assert.equal((await kafka.topic('prices').records()).at(-1).value, String(priceCount))
  assert.deepEqual(await kafka.topic('gone').records(), [])
  await kafka.close()
}

/** The CLI's broker starts without a warning, and keeps a record through a kill. */
async function tryProgram() {
  const settings = [`log.dirs=${resolve('data', 'program')}`, 'listeners=PLAINTEXT://127.0.0.1:0']
  const words = [process.execPath, resolve('node_modules/@ottla/cli/bin/ottla.js'), 'broker', 'start']
  const [command, ...args] = [process.env.EMULATOR ?? [], words, settings.map((one) => ['--override', one])].flat(2)
  for (const offset of [0, 1]) {
    const output = resolve('data', `broker-${offset}.log`)
    const descriptor = openSync(output, 'w')
    const broker = spawn(command, args, { stdio: ['ignore', descriptor, descriptor] })
    const exited = once(broker, 'exit')
    try {
      const log = await until('the start', () => {
        const text = readFileSync(output, 'utf8')
        assert.equal(broker.exitCode, null, text)
        return text.includes('ready in') && text
      })
      if (offset === 0) assert.doesNotMatch(log, /warn/i)
      const client = await connect({ bootstrapServers: /listening on +(\S+)/.exec(log)[1], logger: false })
      const [written] = await client.produce('events', [{ value: 'started' }])
      assert.equal(written.offset, offset)
      await client.close()
    } finally {
      broker.kill('SIGKILL')
      await exited
    }
  }
}

await tryLibraries()
await tryProgram()
