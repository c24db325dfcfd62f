import { expect, test } from 'vitest'
import type { Properties } from '../../config/config-def.ts'
import type { SourceTask } from '../../define/connector.ts'
import { defineSource } from '../../define/define.ts'
import { type SimulatedConnect, simulateConnect } from '../../testing/simulated-connect.ts'
import { Changes } from '../waiting.ts'

/** `request` is a round trip to the source's server. */
type Create = (request: () => Promise<void>, signal: AbortSignal) => SourceTask

const untilAborted = (signal: AbortSignal) =>
  new Promise<[]>((resolve) => signal.addEventListener('abort', () => resolve([])))

const asks: Create = (request) => ({ poll: () => request().then(() => []) })
const emptiesBuffer: Create = (request) => ({ poll: async () => [], ping: request })
const waitsForData: Create = (request, signal) => ({ poll: () => untilAborted(signal), ping: request })

async function run({ start, world }: SimulatedConnect, create: Create, settings: Properties) {
  const server = { hangs: false, changes: new Changes(), startCount: 0 }
  const source = defineSource({
    name: 'Own',
    settings: {},
    start: (_settings, { signal }) => {
      server.startCount += 1
      return create(() => server.changes.until(() => !server.hangs), signal)
    },
  })
  const { herder } = await start('worker', [source])
  await herder.putConnector('s', { 'connector.class': 'Own', defaults: 'safe-v2', ...settings })
  /** Returns the states that the task has during some time. */
  const watch = async (seconds: number) => {
    const states = new Set<string | undefined>()
    for (let second = 0; second < seconds; second++) {
      await world.sleep(1000)
      states.add(herder.withHealth(herder.status('s')!).tasks[0]?.health?.state)
    }
    return [...states]
  }
  return { server, watch }
}

const kinds = { 'asks in poll': asks, 'empties a buffer': emptiesBuffer, 'waits for data': waitsForData }

test.for(
  Object.entries(kinds).flatMap(([name, create]) => [
    { name, create, timeoutMs: undefined },
    { name, create, timeoutMs: '30000' },
  ]),
)('a source that $name waits only while its server hangs, with the timeout $timeoutMs', ({ create, timeoutMs }) =>
  simulateConnect(async (simulated) => {
    const { server, watch } = await run(simulated, create, timeoutMs ? { 'task.call.timeout.ms': timeoutMs } : {})
    expect([await watch(70), server.startCount]).toEqual([['working'], 1])
    server.hangs = true
    await watch(28)
    expect(await watch(100)).toEqual(['waiting'])
    expect(server.startCount > 1).toBe(timeoutMs !== undefined)
    server.hangs = false
    server.changes.notify()
    await watch(28)
    expect(await watch(30)).toEqual(['working'])
  }),
)

test('an error of ping restarts the task', () =>
  simulateConnect(async (simulated) => {
    let isClosed = false
    const ping = () => {
      if (isClosed) throw new Error('the connection is closed')
    }
    const { server, watch } = await run(simulated, () => ({ poll: async () => [], ping }), {})
    isClosed = true
    await watch(6)
    expect(await watch(60)).toEqual(['waiting'])
    expect(server.startCount).toBeGreaterThan(2)
  }))

test.for(['stop', 'poll'])('replaces a source whose %s hangs together with its ping, and keeps waiting', (call) =>
  simulateConnect(async (simulated) => {
    let stopCount = 0
    const create: Create = (request) => ({
      ping: request,
      poll: async () => (call === 'poll' ? new Promise(() => {}) : []),
      stop: () => {
        stopCount += 1
        return call === 'stop' ? request() : undefined
      },
    })
    const { server, watch } = await run(simulated, create, { 'task.call.timeout.ms': '30000' })
    server.hangs = true
    await watch(28)
    expect(await watch(100)).toEqual(['waiting'])
    expect([server.startCount, stopCount]).toEqual([4, 3])
  }),
)
