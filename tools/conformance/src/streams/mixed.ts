import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, succeeded } from '@ottla/client'
import {
  AppProcess,
  apacheKafka,
  BrokerProcess,
  compile,
  findJava,
  kafkaStreamsTestJars,
  lastLines,
  ottla,
  QUICK_START_FLAGS,
  workspaceFolder,
} from '@ottla/rig'
import { inputTopics, MixedLedger, outputTopics, PARTITION_COUNT } from './mixed-ledger.ts'

type Make = 'Java' | 'TypeScript'
type Launch = (make: Make) => AppProcess

interface Phase {
  readonly name: string
  readonly start?: Make
  /** How to end the older Streams instance at the start of this test phase. */
  readonly end?: 'stop' | 'kill'
}

/** The oldest member leads a classic group, so these phases make each implementation assign tasks to the other. */
const phases: readonly Phase[] = [
  { name: 'Java alone', start: 'Java' },
  { name: 'TypeScript joins', start: 'TypeScript' },
  { name: 'Java is killed', end: 'kill' },
  { name: 'Java joins with an empty disk', start: 'Java' },
  { name: 'TypeScript is killed', end: 'kill' },
  { name: 'TypeScript joins with an empty disk', start: 'TypeScript' },
  { name: 'Java stops', end: 'stop' },
]
const WAIT_MS_MAX = 180_000

export interface MixedOptions {
  readonly kafkaVersion: string
  readonly protocol: 'classic' | 'streams'
  readonly broker: 'ottla' | 'kafka'
  readonly watermarks?: boolean
}

/** Broker settings for a streams group, which replace the instance settings that a classic group uses. */
const settings = {
  'group.initial.rebalance.delay.ms': '0',
  'group.streams.num.standby.replicas': '1',
  'group.streams.min.session.timeout.ms': '15000',
  'group.streams.session.timeout.ms': '15000',
  'group.streams.min.heartbeat.interval.ms': '1000',
  'group.streams.heartbeat.interval.ms': '1000',
}

/** Runs one application on Kafka Streams and Ottla Streams instances together. Rejects at the first wrong result. */
export async function runMixedApplication(options: MixedOptions, tell: (line: string) => void): Promise<void> {
  const { kafkaVersion, protocol } = options
  const [{ java }, jars] = [await findJava(), await kafkaStreamsTestJars(kafkaVersion)]
  await compile('packages/streams')
  const broker = await BrokerProcess.launch(options.broker === 'ottla' ? ottla() : await apacheKafka(kafkaVersion), {
    settings,
  })
  const drivers = join(workspaceFolder(), 'tools/conformance/drivers')
  const started: AppProcess[] = []
  const launch: Launch = (make) => {
    const args = [
      broker.bootstrap,
      join(broker.folder, `state-${started.length}`),
      protocol,
      `instance-${started.length}:1`,
      ...(options.watermarks ? ['watermarks'] : []),
    ]
    const jvm = ['-Xmx512M', ...QUICK_START_FLAGS, '-cp', join(jars, '*')]
    started.push(
      make === 'Java'
        ? new AppProcess(make, java, [...jvm, join(drivers, 'StreamsInstance.java'), ...args])
        : new AppProcess(make, process.execPath, [join(drivers, 'streams-instance.mjs'), ...args]),
    )
    return started.at(-1)!
  }
  try {
    const client = await connect({ bootstrapServers: broker.bootstrap })
    try {
      for (const name of [...inputTopics, ...outputTopics])
        succeeded(await client.admin.topics.create([{ name, partitions: PARTITION_COUNT }]))
      await play(launch, new MixedLedger(client), tell)
    } finally {
      await client.close()
    }
  } finally {
    await Promise.all(started.map((one) => one.kill()))
    await broker.dispose()
  }
}

async function play(launch: Launch, ledger: MixedLedger, tell: (line: string) => void): Promise<void> {
  const running: AppProcess[] = []
  let description: string | undefined
  for (const { name, start, end } of phases) {
    if (end !== undefined) await running.shift()![end]()
    if (start !== undefined) {
      running.push(launch(start))
      const own = await descriptionOf(running.at(-1)!)
      description ??= own
      if (own !== description) throw new Error(`the topologies differ:\n${description}\n${own}`)
    }
    const taskCount = description!.match(/Sub-topology: /g)!.length * PARTITION_COUNT
    await until(running, async () => sharingProblem(running, taskCount))
    await until(running, async () => standbyProblem(running))
    await ledger.writePhase()
    await until(running, () => ledger.difference())
    const shares = running.map((one) => `${one.name} has ${activeTasksOf(one).length} tasks`)
    tell(`ok  ${name}: ${shares.join(', ')}; ${ledger.resultCount} results are right`)
  }
  for (const one of running) await one.stop()
  await until([], () => ledger.difference())
}

async function descriptionOf(instance: AppProcess): Promise<string> {
  const [, encoded] = await instance.printed(/^topology (\S+)\n/m, WAIT_MS_MAX)
  return Buffer.from(encoded!, 'base64').toString()
}

function activeTasksOf({ output }: AppProcess): string[] {
  return [...output.matchAll(/^active (.*)\n/gm)].at(-1)?.[1]?.match(/\S+/g) ?? []
}

/**
 * Checks that each instance knows the addresses of all instances, and that each has standby tasks if there is more than
 * one.
 */
function standbyProblem(running: readonly AppProcess[]): string | undefined {
  const expected = `${running.length} ${running.length > 1 ? running.length : 0}`
  const known = running.map(({ output }) => [...output.matchAll(/^hosts (.*)\n/gm)].at(-1)?.[1])
  return known.every((one) => one === expected)
    ? undefined
    : `instances and those with standbys should be ${expected}: ${known}`
}

function sharingProblem(running: readonly AppProcess[], taskCount: number): string | undefined {
  const shares = running.map(activeTasksOf)
  const all = shares.flat()
  const isShared =
    shares.every(({ length }) => length > 0) && all.length === taskCount && new Set(all).size === taskCount
  return isShared ? undefined : `the instances do not share the ${taskCount} tasks: ${JSON.stringify(shares)}`
}

async function until(running: readonly AppProcess[], problemOf: () => Promise<string | undefined>): Promise<void> {
  const deadlineMs = performance.now() + WAIT_MS_MAX
  for (let problem = await problemOf(); problem !== undefined; problem = await problemOf()) {
    for (const one of running) one.requireAlive()
    if (performance.now() > deadlineMs) {
      const outputs = running.map(
        ({ name, output }) => `${name}:\n${lastLines(output.replace(/^topology .*/m, ''), 15)}`,
      )
      throw new Error([problem, ...outputs].join('\n'))
    }
    await delay(500)
  }
}
