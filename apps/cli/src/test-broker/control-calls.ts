import type { TestBroker, TestKafka } from '@ottla/testing'

type Call = (kafka: TestKafka, args: unknown[]) => unknown

const REQUEST_FAULTS = ['fail', 'delay', 'drop', 'disconnect', 'cut', 'answer'] as const
const BROKER_FAULTS = ['loseLeader', 'moveLeader', 'moveCoordinator'] as const
const OTHER_FAULTS = [
  'disconnectClients',
  'fillDisk',
  'freeDisk',
  'expireSession',
  'expireTransaction',
  'clear',
] as const

const invoke = (owner: object, name: string, args: unknown[]) => Reflect.apply(Reflect.get(owner, name), owner, args)

/** The `@ottla/testing` methods that can be called from standard input. */
const calls: ReadonlyMap<unknown, Call> = new Map<string, Call>([
  ...[...REQUEST_FAULTS, ...OTHER_FAULTS].map((name): [string, Call] => [
    name,
    async ({ faults }, args) => void (await invoke(faults, name, args)),
  ]),
  ...BROKER_FAULTS.map((name): [string, Call] => [
    name,
    async ({ faults }, args) => ((await invoke(faults, name, args)) as TestBroker).id,
  ]),
  ...['stop', 'kill', 'start', 'restart'].map((name): [string, Call] => [
    name,
    (kafka, [id]) => invoke(kafka.broker(id as number | undefined), name, []),
  ]),
  ['advance', ({ clock }, args) => invoke(clock, 'advance', args)],
  ['requests', (kafka, args) => invoke(kafka, 'requests', args)],
  ['clearRequests', (kafka) => kafka.clearRequests()],
])

/**
 * Runs a command line such as `["fail", "Produce", "NOT_LEADER_OR_FOLLOWER"]`, and returns the result as a line of
 * JSON.
 */
export async function answerCall(kafka: TestKafka, line: string): Promise<string> {
  try {
    const parsed: unknown = JSON.parse(line.replace(/^\uFEFF/, ''))
    const [name, ...args] = Array.isArray(parsed) ? parsed : []
    const call = calls.get(name)
    if (call === undefined) {
      throw new Error(`a command is a JSON array that begins with one of ${[...calls.keys()].join(', ')}`)
    }
    return JSON.stringify({ ok: true, result: await call(kafka, args) }, plainValue)
  } catch (error) {
    return JSON.stringify({ ok: false, error: (error as Error).message })
  }
}

function plainValue(_name: string, value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64')
  return typeof value === 'bigint' ? String(value) : value
}
