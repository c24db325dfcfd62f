import { setTimeout as delay } from 'node:timers/promises'
import { type Client, connect, type Producer } from '@ottla/client'
import { BrokerProcess, type BrokerProgram, compile, ottla, randomOf, ToolError } from '@ottla/rig'
import { ExampleInstances } from './example-instances.ts'
import { type ExampleLoad, exampleLoads, type LoadRecord } from './example-loads.ts'

export interface StreamsOptions {
  /**
   * The number of kills per example. They cycle through an instance, the broker, and an instance that also loses its
   * state.
   */
  readonly rounds: number
  readonly seed: number
  readonly only?: string | undefined
  readonly program?: BrokerProgram
  readonly say: (line: string) => void
}

interface Stage extends StreamsOptions {
  readonly broker: BrokerProcess
  readonly client: Client
  readonly producer: Producer
  readonly random: () => number
}

const INSTANCE_COUNT = 2
const PARTITION_COUNT = 3
/**
 * The event time that one write covers. It must stay below the join's grace period, because the two input topics are
 * written in sequence.
 */
const SECONDS_PER_WRITE = 20
const WRITE_PAUSE_MS = 50
const CATCH_UP_MS_MAX = 240_000
const HOUR_MS = 3_600_000
/** The maximum event time span. Brokers reject future timestamps, and delete window changelog records after a day. */
const EVENT_TIME_MS_MAX = 20 * HOUR_MS

/** Runs the Streams examples as processes, kills instances and the broker, and checks every result. */
export async function killStreams(options: StreamsOptions): Promise<void> {
  const random = randomOf(options.seed)
  const all = exampleLoads(randomOf(options.seed + 1))
  const loads = all.filter(({ example }) => example.includes(options.only ?? ''))
  if (loads.length === 0)
    throw new ToolError(`--only: the examples are ${all.map(({ example }) => example).join(', ')}`)
  await compile('examples/streams')
  const settings = { 'group.initial.rebalance.delay.ms': '0' }
  const broker = await BrokerProcess.launch(options.program ?? ottla(), { settings })
  try {
    const client = await connect({ logger: false, bootstrapServers: broker.bootstrap })
    const stage = { ...options, broker, client, random, producer: client.producer() }
    try {
      for (const load of loads) await runExample(load, stage)
    } finally {
      await client.close()
    }
  } finally {
    await broker.dispose()
  }
}

async function runExample(load: ExampleLoad, stage: Stage): Promise<void> {
  const instances = new ExampleInstances(load.example, stage.broker, INSTANCE_COUNT)
  try {
    await instances.running()
    const killing = killRounds(instances, stage)
    const [{ count, endMs }] = await Promise.all([writeUntil(killing, load, stage.producer), killing])
    const deadlineMs = performance.now() + CATCH_UP_MS_MAX
    while ((await differenceOf(load, stage.client)) !== undefined && performance.now() < deadlineMs) {
      instances.requireAlive()
      const ticks = Array.from(
        { length: PARTITION_COUNT },
        (_, partition) => load.tick?.(endMs + HOUR_MS, partition) ?? [],
      )
      await write(stage.producer, ticks.flat())
      await delay(500)
    }
    // Do the final check after stopping, because a duplicate could still arrive.
    await instances.running()
    await instances.stop()
    const difference = await differenceOf(load, stage.client)
    if (difference !== undefined) throw new Error(`${load.example}: ${difference}`)
    stage.say(
      `${load.example}: ${stage.rounds} kills, ${count} input records, ${load.expected().length} results, each once`,
    )
  } finally {
    await instances.kill()
  }
}

async function killRounds(instances: ExampleInstances, { rounds, broker, random }: Stage): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    await delay(500 + random() * 2000)
    if (round % 3 === 1) {
      await broker.kill()
      await delay(random() * 2000)
      await broker.start()
    } else {
      await instances.killAndRestart(Math.floor(random() * INSTANCE_COUNT), { losesDisk: round % 3 === 2 })
      // Half of the time, do not wait for the rebalance to finish, so that the next kill may interrupt it.
      await (random() < 0.5 ? instances.connected() : instances.running())
    }
  }
}

async function writeUntil(end: Promise<void>, load: ExampleLoad, producer: Producer) {
  let isOver = false
  void Promise.allSettled([end]).then(() => {
    isOver = true
  })
  const startMs = Math.floor(Date.now() / 1000) * 1000 - EVENT_TIME_MS_MAX - HOUR_MS
  let [count, endMs] = [0, startMs]
  for (; !isOver && endMs < startMs + EVENT_TIME_MS_MAX; endMs += SECONDS_PER_WRITE * 1000) {
    const records = Array.from({ length: SECONDS_PER_WRITE }, (_, second) => load.next(endMs + second * 1000)).flat()
    await write(producer, records)
    count += records.length
    await delay(WRITE_PAUSE_MS)
  }
  return { count, endMs }
}

async function write(producer: Producer, records: readonly LoadRecord[]): Promise<void> {
  for (const name of new Set(records.map(({ topic }) => topic))) {
    await producer.send(
      name,
      records.filter(({ topic }) => topic === name),
    )
  }
}

/** Describes the first missing or unexpected result in the committed output. Returns undefined if there is none. */
async function differenceOf(load: ExampleLoad, client: Client): Promise<string | undefined> {
  const found = new Map<string, string>()
  for (const topic of load.outputs) {
    for (let partition = 0; partition < PARTITION_COUNT; partition++) {
      const reader = client.read({ topic, partition, from: 'earliest', until: 'end', isolation: 'read-committed' })
      for await (const { key, value, offset } of reader) {
        const subject = `${topic} ${Buffer.from(key!)}`
        found.set(load.isTable ? subject : `${topic} ${partition} ${offset}`, `${subject} ${Buffer.from(value!)}`)
      }
    }
  }
  const missing = new Set(load.expected())
  for (const line of found.values()) if (!missing.delete(line)) return `a wrong or repeated result: ${line}`
  return missing.size === 0 ? undefined : `${missing.size} results are missing, such as ${[...missing][0]}`
}
