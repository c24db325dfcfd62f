import type { AddressInfo } from 'node:net'
import { createServer } from 'node:net'
import { BadRecordError, topic } from '@ottla/client'
import { expect, it, vi } from 'vitest'
import { KafkaStreams, type RunOptions, StreamsBuilder, TimeWindows } from '../index.ts'
import { concatenation, Scene, text } from '../testing/scene.ts'
import { toStreamsOptions } from './run-options.ts'
import { toAppSettings } from './settings.ts'

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await new Promise((resolve) => server.once('listening', resolve))
  const { port } = server.address() as AddressInfo
  await new Promise((resolve) => server.close(resolve))
  return port
}

it('sets bad and late records aside, reports an outage of the brokers while it is idle, and resolves at close', () =>
  Scene.run(async (scene) => {
    const builder = new StreamsBuilder()
    const checked = builder.stream(topic('in', text)).peek((value) => {
      if (value === 'bad') throw new BadRecordError('it is bad')
    })
    checked.groupByKey().windowedBy(TimeWindows.ofSizeWithNoGrace('1s')).count()
    const app = scene.create('one', builder.build(), { defaults: 'safe-v2' })
    const running = app.run({ onFailure: { deadLetterTopic: 'dead' }, closeOn: [] })
    await scene.write('in', 'good', 'bad')
    await scene.client.produce('in', [{ key: 'k', value: 'late', timestampMs: scene.client.clock.now() - 60_000 }])
    await scene.expectRecords('dead', ['bad', 'late'])
    expect(app.health()).toMatchObject({ state: 'working', deadLetters: { count: 1 } })
    expect(app.prometheusMetrics()).toMatch(/dead_letter_total\S* 1$/m)

    await scene.broker.stop()
    await scene.world.sleep(360_000)
    expect(app.health()).toMatchObject({ state: 'waiting', reason: 'broker', needsRestart: false })
    await scene.broker.start()
    await scene.until(() => app.health().state === 'working')
    await Promise.all([app.close(), running])
  }))

it('rejects if the application fails, and then asks for a restart', () =>
  Scene.run(async (scene) => {
    const app = scene.create(
      'one',
      concatenation(() => Promise.reject(new Error('a bug'))),
      { defaults: 'safe-v2' },
    )
    await scene.write('in', 'a')
    await expect(app.run({ closeOn: [] })).rejects.toThrow('a bug')
    expect(app.health()).toMatchObject({ state: 'stopped', needsRestart: true })
  }))

it('serves its probes while it waits for the brokers, and closes at a signal', { timeout: 60_000 }, async () => {
  const [port, brokerPort] = [await findFreePort(), await findFreePort()]
  const options = { applicationId: 'app', bootstrapServers: `127.0.0.1:${brokerPort}`, defaults: 'safe-v2' } as const
  const app = new KafkaStreams(concatenation(), { ...options, connection: { logger: false } })
  const running = app.run({ http: { port, stores: ['all'] }, closeOn: ['SIGUSR2'] })
  const get = async (path: string) => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`)
    return `${response.status} ${await response.text()}`
  }
  await vi.waitFor(async () => expect(await get('/health')).toMatch(/^503 .*"reason":"broker"/), 30_000)
  expect(await get('/live')).toBe('200 live\n')
  expect(await get('/ready')).toMatch(/^503 not ready: waiting for the brokers/)
  expect(await get('/metrics')).toContain('ottla_work_status{kind="streams",name="app",state="waiting"} 1')
  const listenerCount = process.listenerCount('SIGUSR2')
  process.emit('SIGUSR2')
  // Under npm start, the signal arrives twice. Without a listener, the second one would end the process.
  expect(process.listenerCount('SIGUSR2')).toBe(listenerCount)
  await running
  await expect(get('/live')).rejects.toThrow()
})

it('advertises its HTTP address only if it serves stores and has none', () => {
  const advertised = (run: RunOptions, applicationServer?: string) =>
    toStreamsOptions(run, toAppSettings({ applicationId: 'app', applicationServer })).applicationServer
  expect(advertised({ http: { port: 80, host: '::1', stores: ['a'] } })).toBe('[::1]:80')
  expect(advertised({ http: { port: 80 } })).toBeUndefined()
  expect(advertised({ http: { port: 80, stores: ['a'] } }, 'proxy:443')).toBeUndefined()
})

it.each([
  [{ onFailure: { retryTopics: [] } }, 'Streams has no retryTopics'],
  [{ onFailure: { deadLetterTopic: 'other' } }, 'already has the dead letter topic dead'],
  [{ onFailure: { attemps: 2 } }, 'attemps'],
  [{ http: { port: '80' } }, 'http.port: expected a number'],
  [{ http: { port: 80, host: '0.0.0.0', stores: ['all'] } }, 'set applicationServer'],
  [{ htpp: {} }, 'http'],
])('rejects %o before it starts', async (options, message) => {
  const app = new KafkaStreams(concatenation(), { applicationId: 'app', deadLetterTopic: 'dead' })
  await expect(app.run(options as never)).rejects.toThrow(message)
  expect(app.state).toBe('created')
})
