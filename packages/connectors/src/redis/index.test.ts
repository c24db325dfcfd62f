import { execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type Properties, RetriableError, type SinkContext, sinkContext } from '@ottla/connect'
import { TestAuthority, temporaryDirectory } from '@ottla/platform/testing'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { httpEndpoint } from '../testing/http-endpoint.ts'
import { sinkRecord } from '../testing/sink-record.ts'
import { redisSink } from './index.ts'

const hasRedis = spawnSync('redis-server', ['--version']).status === 0
if (!hasRedis) console.warn('skipped: the tests of the Redis sink need redis-server (Debian: redis-server)')

async function unusedPort(): Promise<string> {
  const { url, close } = await httpEndpoint(() => ({}))
  await close()
  return new URL(url).port
}

/**
 * Starts Redis on a free port. Redis cannot pick one itself, so the start is retried if another process takes the port
 * first.
 */
async function redisServer(isCluster = false, certificateHost?: string) {
  const folder = temporaryDirectory(onTestFinished)
  const authority = new TestAuthority()
  const { certificate, key } = authority.issue({ name: 'redis', hosts: [certificateHost ?? 'localhost'] })
  for (const [name, text] of Object.entries({ certificate, key, authority: authority.certificate }))
    writeFileSync(join(folder, name), text)
  for (let attempt = 0; attempt < 10; attempt += 1) {
    const port = await unusedPort()
    const cluster = isCluster
      ? ['--cluster-enabled', 'yes', '--cluster-port', await unusedPort(), '--cluster-announce-ip', '127.0.0.1']
      : []
    const tlsPort = await unusedPort()
    const tls = certificateHost
      ? `--tls-port ${tlsPort} --tls-cert-file certificate --tls-key-file key --tls-ca-cert-file authority --tls-auth-clients no --tls-cluster yes`.split(
          ' ',
        )
      : []
    const child = spawn(
      'redis-server',
      ['--bind', '127.0.0.1', '--port', port, '--save', '', '--requirepass', 'open', ...cluster, ...tls],
      { cwd: folder },
    )
    const exited = once(child, 'exit')
    onTestFinished(async () => void (child.kill('SIGKILL') && (await exited)))
    let output = ''
    const ready = new Promise((resolve) => {
      child.stdout.on('data', (chunk) => {
        output += chunk
        if (output.includes('Ready to accept')) resolve(true)
      })
    })
    if ((await Promise.race([ready, exited])) !== true) continue
    const cli = async (...command: string[]) =>
      (
        await promisify(execFile)('redis-cli', [
          '-h',
          '127.0.0.1',
          '-p',
          port,
          '-a',
          'open',
          '--no-auth-warning',
          ...command,
        ])
      ).stdout.trim()
    const start = async (settings: Properties = {}, context: Partial<SinkContext> = {}) => {
      const properties = {
        'redis.hosts': `127.0.0.1:${port}`,
        'redis.password': 'open',
        'redis.operation.timeout.ms': '200000',
        ...settings,
      }
      const task = await redisSink.startTask(properties, sinkContext({ properties, ...context }))
      onTestFinished(() => task.stop?.())
      return task
    }
    const overTls = (host: string) => ({
      'redis.hosts': `${host}:${tlsPort}`,
      'redis.ssl.enabled': 'true',
      'redis.ssl.truststore.path': join(folder, 'authority'),
    })
    return { cli, start, overTls }
  }
  throw new Error('redis-server does not start')
}

const changes = (...pairs: [key: string, value: string | Buffer | null][]) =>
  pairs.map(([key, value], offset) => sinkRecord(offset, { key, value }))
const history = changes(['a', '1'], ['b', '1'], ['c', null], ['a', Buffer.from('2')], ['b', null], ['c', 'Köln'])

describe.skipIf(!hasRedis)('the Redis sink', { tags: 'databases' }, () => {
  test('stores the last value of each key in database 1, and deletes a key on a tombstone', async () => {
    const { cli, start } = await redisServer()
    await cli('-n', '1', 'set', 'b', 'old')
    const task = await start()
    await task.put(history)
    expect(await cli('-n', '1', 'mget', 'a', 'b', 'c')).toBe('2\n\nKöln')
    await expect(task.put([sinkRecord(9, { key: 'a', value: { id: 1 } })])).rejects.toThrow(
      'offset 9 cannot be written: the value is',
    )
  })

  test('reports a placeholder that overwrites a large value', async () => {
    const reportGap = vi.fn()
    const task = await (await redisServer()).start({}, { reportGap })
    await task.put(history)
    await task.put(changes(['a', '{"id":1,"body":"__debezium_unavailable_value"}']))
    expect(reportGap.mock.calls).toEqual([[expect.objectContaining({ code: 'LARGE_VALUE_LOST' })]])
  })

  test('makes the worker retry while the server is full, and reconnects', async () => {
    const { cli, start } = await redisServer()
    const task = await start({ 'redis.database': '0' })
    await cli('config', 'set', 'maxmemory', '1')
    await expect(task.put(history)).rejects.toThrow(RetriableError)
    await cli('config', 'set', 'maxmemory', '0')
    await task.put(history)
    await cli('client', 'kill', 'type', 'normal')
    await expect(task.put(changes(['a', '3']))).rejects.toThrow(RetriableError)
    await task.put(changes(['a', '3']))
    expect(await cli('get', 'a')).toBe('3')
  })

  test.each<[Properties, string]>([
    [{ 'redis.password': 'wrong' }, 'WRONGPASS'],
    [{ 'redis.password': '' }, 'NOAUTH'],
    [{ 'redis.database': '99' }, 'DB index is out of range'],
    [{ 'redis.client.mode': 'Cluster' }, 'cluster support disabled'],
  ])('fails without a retry for %j', async (settings, message) => {
    const task = await (await redisServer()).start(settings)
    await expect(task.put(history)).rejects.toMatchObject({
      name: 'ConnectError',
      message: expect.stringContaining(message),
    })
  })

  test.each(['Standalone', 'Cluster'])('verifies the configured host name in the mode %s', async (mode) => {
    const { cli, start, overTls } = await redisServer(mode === 'Cluster', 'localhost')
    if (mode === 'Cluster') {
      await cli('cluster', 'addslotsrange', '0', '16383')
      const isUp = async () => expect(await cli('cluster', 'info')).toContain('cluster_state:ok')
      await vi.waitFor(isUp, { timeout: 200_000, interval: 250 })
    }
    const settings = { 'redis.client.mode': mode, 'redis.database': '0' }
    await expect((await start({ ...settings, ...overTls('127.0.0.1') })).put(history)).rejects.toThrow(RetriableError)
    await (await start({ ...settings, ...overTls('localhost') })).put(history)
    expect(await cli('get', 'a')).toBe('2')
  })

  test('writes keys of several slots to a cluster', async () => {
    const { cli, start } = await redisServer(true)
    await cli('cluster', 'addslotsrange', '0', '16383')
    await vi.waitFor(async () => expect(await cli('cluster', 'info')).toContain('cluster_state:ok'), {
      timeout: 200_000,
      interval: 250,
    })
    await (await start({ 'redis.client.mode': 'Cluster' })).put(history)
    expect([await cli('get', 'a'), await cli('get', 'b'), await cli('get', 'c')]).toEqual(['2', '', 'Köln'])
  })
})
