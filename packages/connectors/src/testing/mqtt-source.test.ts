import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { checkSource } from '@ottla/connect/testing'
import { temporaryDirectory } from '@ottla/platform/testing'
import { connectAsync } from 'mqtt'
import { expect, onTestFinished, test, vi } from 'vitest'
import { httpEndpoint } from './http-endpoint.ts'
import mqttSource from './mqtt-source.ts'

const NAME = 'sensors'
const env = { PATH: `${process.env.PATH}:/usr/sbin` }
const hasMosquitto = spawnSync('mosquitto', ['-h'], { env }).error === undefined
if (!hasMosquitto) console.warn('skipped: the test of the MQTT example needs mosquitto (Debian: mosquitto)')

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8')

test('is the example in the guide', () => {
  expect(read('../../../../docs/connect/write-a-connector.md')).toContain(read('./mqtt-source.ts'))
})

/** Starts a broker that keeps its sessions across a restart. */
async function startMosquitto() {
  const folder = temporaryDirectory(onTestFinished)
  const { url, close } = await httpEndpoint(() => ({}))
  await close()
  const settings = `listener ${new URL(url).port} 127.0.0.1\nallow_anonymous true\nuser root\npersistence true\n`
  writeFileSync(join(folder, 'mosquitto.conf'), settings)
  const address = url.replace('http', 'mqtt')
  const start = async () => {
    const child = spawn('mosquitto', ['-c', 'mosquitto.conf'], { cwd: folder, env, stdio: 'ignore' })
    const exited = once(child, 'exit')
    const stop = async () => void (child.kill() && (await exited))
    onTestFinished(stop)
    await vi.waitFor(async () => (await connectAsync(address, { reconnectPeriod: 0 })).endAsync(), 60_000)
    return stop
  }
  let stop = await start()
  const outage = async () => {
    await stop()
    return async () => {
      stop = await start()
    }
  }
  return { url: address, outage }
}

test.skipIf(!hasMosquitto)('loses no message in restarts, outages and crashes', { tags: 'slow' }, async () => {
  const { url, outage } = await startMosquitto()
  let count = 0
  const { problems } = await checkSource(mqttSource, {
    prepare: async () => {
      const filter = `sensors/${++count}`
      // The broker keeps messages only for a session that exists, and the check publishes before it starts a task.
      await (await connectAsync(url, { clientId: NAME, clean: true })).endAsync()
      const session = await connectAsync(url, { clientId: NAME, clean: false })
      await session.subscribeAsync(filter, { qos: 1 })
      await session.endAsync()
      return {
        properties: { name: NAME, url, filter, topic: 'readings' },
        add: async (ids) => {
          const publisher = await connectAsync(url)
          for (const id of ids) await publisher.publishAsync(filter, String(id), { qos: 1 })
          await publisher.endAsync()
        },
        idOf: ({ value }) => Number(String(value)),
        outage,
      }
    },
  })
  expect(problems).toEqual([])
})
