/** Replays each recorded connector lifecycle on a simulated clock, and compares its calls, states and dead letters. */
import { SimulatedBroker } from '@ottla/broker/testing'
import { type Client, connect, succeeded } from '@ottla/client'
import type { Properties } from '@ottla/connect'
import { type ConnectorStatus, type Herder, startWorker } from '@ottla/connect/worker'
import { World } from '@ottla/platform/simulated'
import { connectSettings } from '@ottla/rig'
import { logConnectors } from './log-connectors.ts'
import { differenceOf, readLines, Tally } from './recording.ts'

interface Life {
  readonly connector: string
  readonly config: Properties
  readonly status?: ConnectorStatus
  /** The recorded calls, each formatted as `MS ACTOR.METHOD DETAIL`. */
  readonly calls: readonly string[]
}

const BAD_VALUES = ['{"ok":1}', '{broken', '5', '{"a":"x"}', null, 'report me not json', '"report me"']
const END_MS = 10_000
const settings = {
  'offset.flush.interval.ms': '3000',
  'offset.storage.partitions': '1',
  'status.storage.partitions': '1',
}

const withoutLastFlush = {
  reason: 'a task whose put has failed for good is not flushed, because it may have lost records that it had accepted',
  adjust: (calls: string[]) => {
    const failedAt = calls.findIndex((call) => call.includes('.put throws'))
    return calls.filter((call, at) => at < failedAt || !/\.(preCommit|flush) /.test(call))
  },
}

/** Intentional differences, each with an adjustment of the recorded calls. */
const intended: Readonly<Record<string, { reason: string; adjust: (calls: string[]) => string[] }>> = {
  'src-flaky-forever': {
    reason: 'a record whose retries a stop interrupts gets no commitRecord, so that its source keeps it',
    adjust: (calls) => calls.filter((call) => !call.includes('commitRecord')),
  },
  'snk-put-fatal': withoutLastFlush,
  'snk-put-error': withoutLastFlush,
  'snk-put-tolerated': withoutLastFlush,
  'src-too-many-tasks': {
    reason: 'a connector that fails after its start is stopped',
    adjust: (calls) => [...calls, 'connector.stop'],
  },
}

/** The records of each dead letter queue, by topic. */
export type DeadLetters = Map<string, { key: string; value: string; headers: { key: string; value: string }[] }[]>

export async function replayLifecycle(
  file: string,
  deadLetters: DeadLetters,
  tell: (line: string) => void,
): Promise<boolean> {
  const tally = new Tally(tell)
  for (const life of readLines<Life>(file)) {
    const { calls, status } = await live(life, deadLetters)
    const intent = intended[life.connector]
    const untimed = life.calls.map((call) => call.replace(/^\d+ /, ''))
    const recorded = intent?.adjust(untimed) ?? untimed
    const hasOneTask = life.config['tasks.max'] === '1'
    const ofCalls = differenceOf(outlineOf(calls, hasOneTask), outlineOf(recorded, hasOneTask))
    const difference = ofCalls ?? (life.status ? differenceOf(statesOf(status), statesOf(life.status)) : undefined)
    if (intent !== undefined && difference === undefined) tally.excuse(`on purpose: ${intent.reason}`)
    else tally.add(life.connector, difference)
  }
  return tally.close(file)
}

async function live(life: Life, deadLetters: DeadLetters) {
  const world = new World(life.connector)
  const broker = await SimulatedBroker.prepare(world, {
    settings: { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.num.partitions': '1' },
  })
  const calls: string[] = []
  return world.run(async () => {
    await broker.start()
    const { platform } = world.node('worker')
    const bootstrap = 'broker:9092'
    const client = await connect({ bootstrapServers: bootstrap, platform, openTelemetry: false })
    await fillTopics(client)
    const properties = connectSettings({ bootstrap, groupId: 'life', settings })
    const { herder } = await startWorker({
      properties,
      plugins: logConnectors((call) => calls.push(call)),
      platform,
      rest: false,
    })
    const steps = stepsOf(herder, client, life)
    const startMs = world.nowMs
    let status: ConnectorStatus | undefined
    for (const call of life.calls) {
      const [, atMs, step] = /^(\d+) REST\.([^[]+)/.exec(call) ?? []
      if (step === undefined) continue
      await world.sleep(Math.max(0, startMs + Number(atMs) - world.nowMs))
      status = herder.status(life.connector)
      await steps[step.trim()]!()
    }
    await world.sleep(END_MS)
    const queue = life.config['errors.deadletterqueue.topic.name']
    if (queue !== undefined) deadLetters.set(queue, await readQueue(client, queue))
    return { calls, status }
  })
}

function stepsOf(
  herder: Herder,
  client: Client,
  { connector: name, config }: Life,
): Record<string, () => Promise<unknown>> {
  return {
    'PUT config': async () => {
      // Kafka's default limit applies only if it is written out. Otherwise a task waits for the end of an outage.
      await herder.putConnector(name, { 'errors.retry.timeout': '0', ...config })
      await client.clock.sleep(2_000)
      await client.produce('later-a', [{ value: 'v' }])
    },
    pause: () => herder.setTargetState(name, 'PAUSED'),
    resume: () => herder.setTargetState(name, 'STARTED'),
    stop: () => herder.setTargetState(name, 'STOPPED'),
    'resume after stop': () => herder.setTargetState(name, 'STARTED'),
    restart: () => herder.restart(name),
    'restart of task 0': () => herder.restart(name, 0),
    'restart with tasks': () => herder.restartAll(name, { includeTasks: true, onlyFailed: false }),
    'DELETE offsets': () => herder.alterOffsets(name),
    'another topic appears': () => client.admin.topics.create([{ name: 'more-b', partitions: 2 }]).then(succeeded),
    delete: () => herder.deleteConnector(name),
  }
}

async function fillTopics(client: Client): Promise<void> {
  for (const name of ['life-in', 'more-a']) {
    succeeded(await client.admin.topics.create([{ name, partitions: 2 }]))
    await client.produce(
      name,
      ['1', '2', '3'].map((value) => ({ value, partition: 0 })),
    )
  }
  await client.produce('life-in', [{ value: '4', partition: 1 }])
  await client.produce(
    'bad-in',
    BAD_VALUES.map((value, index) => ({ key: `k${index + 1}`, value })),
  )
}

async function readQueue(client: Client, topic: string) {
  const text = (bytes: Uint8Array | null) => Buffer.from(bytes ?? []).toString()
  const letters = []
  for await (const { key, value, headers } of client.read({ topic, partition: 0, from: 0, until: 'end' })) {
    letters.push({
      key: text(key),
      value: text(value),
      headers: headers.map((header) => ({ key: header.key, value: text(header.value) })),
    })
  }
  return letters
}

function statesOf(status: ConnectorStatus | undefined) {
  return status && [status.connector, ...status.tasks].map(({ state }) => state)
}

/**
 * Extracts the facts that do not depend on timing: the starts, stops and failures of the connector and of each task in
 * order, the records passed to `put`, and the last flushed offsets. With several tasks, partition assignment and record
 * positions depend on timing.
 */
function outlineOf(calls: readonly string[], hasOneTask: boolean) {
  const methods = ['start', 'stop', 'taskConfigs', 'alterOffsets', ...(hasOneTask ? ['open', 'close'] : [])]
  const orders: Record<string, string[]> = {}
  for (const call of calls) {
    const [, actor, method = '', throws = ''] = /^(connector|task-\d+)\.(\w+)( throws)?/.exec(call) ?? []
    if (actor === undefined || (!methods.includes(method) && throws === '')) continue
    orders[actor] ??= []
    const order = orders[actor]
    // If a task's `start` throws, Ottla has no task to stop, so later calls are ignored. Retries of a failed
    // `taskConfigs` call count as one call.
    if (order.at(-1) === 'start throws' || (order.at(-1) === 'taskConfigs throws' && method === 'taskConfigs')) continue
    order.push(method + throws)
  }
  const details = (method: string, pattern: RegExp) =>
    calls.filter((call) => call.includes(`.${method} `)).flatMap((call) => call.match(pattern) ?? [])
  return {
    orders,
    put: details('put', /[\w-]+@\d+/g).sort(),
    flushed: Object.fromEntries(details('preCommit', /[\w-]+=\d+/g).map((offset) => offset.split('='))),
    acknowledged: hasOneTask ? details('commitRecord', /value \d+ -> \S+/g) : [],
  }
}
