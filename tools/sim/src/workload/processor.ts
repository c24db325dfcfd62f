import { isDeepStrictEqual } from 'node:util'
import type { SimulatedBroker } from '@ottla/broker/testing'
import { BadRecordError, Client, succeeded } from '@ottla/client'
import { demand } from '../checkers/violation.ts'
import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { INPUT_TIMEOUT_MS, injectAll } from './actors/instance-faults.ts'
import { createWorld } from './create-world.ts'
import {
  computeProcessorResults,
  drawProcessorInput,
  type ProcessorInput,
  processorInputs,
  processorOutputs,
  processorProgram,
  type Service,
} from './streams/processor-program.ts'
import { runPlan } from './streams/run-plan.ts'
import { streamsInjections } from './streams/streams-faults.ts'
import { type InstanceParts, StreamsInstance } from './streams/streams-instance.ts'
import { drawStreamsPlan, type StreamsPlan } from './streams/streams-plan.ts'

/**
 * Runs a Streams application with calls, deduplication, timers, dead letters and quiet input under the faults of
 * `streams`, while its service fails. Every output must have exactly the right records.
 */
export const processorWorkload: Workload = {
  name: 'processor',
  description: 'Streams with calls, timers and dead letters, under the faults of streams and outages of a service',
  run: runProcessor,
}

const ROUNDS = 50
const QUIET_MS = 10_000
/** It covers the longest backoff of a call. */
const SETTLING_MS_MAX = 240_000

function runProcessor(seed: number, options: RunOptions = {}): Promise<RunReport> {
  const world = createWorld(`processor ${seed}`, options.logLevel ?? 'info')
  const drawn = drawStreamsPlan(world.random.fork('plan'))
  const settings: StreamsPlan['settings'] = {
    ...drawn.settings,
    defaults: 'safe-v2',
    processingGuarantee: 'exactly_once_v2',
    closeWindowsWhenQuietFor: QUIET_MS,
    // The input has old timestamps, which would be late in a partition that had counted as idle.
    watermarkIdleTimeoutMs: 3_600_000,
    deadLetterTopic: 'dead',
    lateRecordTopic: 'dead',
    processingExceptionHandler: (_record, error) => (error instanceof BadRecordError ? 'continue' : 'fail'),
  }
  return runPlan({ seed, world, plan: { ...drawn, settings } }, options, play)
}

async function play(broker: SimulatedBroker, parts: InstanceParts): Promise<RunReport['counts']> {
  const { world, plan, bootstrapServers } = parts
  if (plan.isSlowNetwork) world.network.setQuality({ latencyMs: [1, 25], bytesPerMs: 2_000 })
  await broker.start()
  const { platform } = world.node('keeper')
  const client = new Client({ bootstrapServers, platform, retryTimeoutMs: INPUT_TIMEOUT_MS })
  for (const name of [...processorInputs, ...processorOutputs])
    await client.retrying(() => client.admin.topics.create([{ name, partitions: plan.partitionCount }]).then(succeeded))

  const random = world.random.fork('service')
  const service: Service = {
    random,
    batchSize: random.pick([1, 1, 8]),
    concurrency: random.pick([1, 16]),
    isAway: false,
  }
  const input = drawProcessorInput(world.random.fork('input'), plan.eventCount, Math.floor(client.clock.now()))
  const program: InstanceParts['program'] = (onEvent, clock) => processorProgram(service, onEvent, clock)
  const instances = Array.from(
    { length: plan.instanceCount },
    (_, index) => new StreamsInstance(`app-${index}`, { ...parts, program }),
  )
  for (const instance of instances) instance.start()
  const faultsMs = plan.faults.reduce((sum, { afterMs, lengthMs }) => sum + afterMs + lengthMs, 0)
  const takeServiceAway = async () => {
    await world.sleep(random.between([0, faultsMs]))
    service.isAway = true
    await world.sleep(random.pick([0, 2000, 3 * QUIET_MS]))
    service.isAway = false
  }
  await Promise.all([
    writeInput(client, input, faultsMs),
    takeServiceAway(),
    injectAll(plan.faults, streamsInjections, { world, broker, instances }),
  ])

  const expected = computeProcessorResults(input)
  const deadlineMs = world.nowMs + SETTLING_MS_MAX
  const findDifference = async () => describeDifference(await readResults(client, plan), expected)
  for (let difference = await findDifference(); difference !== undefined; difference = await findDifference()) {
    demand(world.nowMs < deadlineMs, () => difference)
    await world.sleep(3000)
  }
  // A result that counts twice could still follow.
  await world.sleep(QUIET_MS)
  const difference = await findDifference()
  demand(difference === undefined, () => difference!)
  return { acknowledged: input.orders.length + input.payments.length, deadLetters: expected.dead!.length }
}

async function writeInput(client: Client, input: ProcessorInput, lengthMs: number): Promise<void> {
  const producer = client.producer()
  for (let round = 0; round < ROUNDS; round++) {
    for (const topic of processorInputs) {
      const size = Math.ceil(input[topic].length / ROUNDS)
      const records = input[topic].slice(round * size, (round + 1) * size)
      if (records.length > 0) await producer.send(topic, records)
    }
    await client.clock.sleep(lengthMs / ROUNDS)
  }
  await producer.close()
}

async function readResults(client: Client, { partitionCount }: StreamsPlan): Promise<Record<string, string[]>> {
  const results: Record<string, string[]> = {}
  for (const topic of processorOutputs) {
    const lines: string[] = []
    for (let partition = 0; partition < partitionCount; partition++) {
      const range = { topic, partition, from: 'earliest', until: 'end', isolation: 'read-committed' } as const
      for await (const { key, value } of client.read(range)) lines.push(`${Buffer.from(key!)} ${Buffer.from(value!)}`)
    }
    results[topic] = lines.sort()
  }
  return results
}

function describeDifference(found: Record<string, string[]>, expected: Record<string, string[]>): string | undefined {
  const topic = processorOutputs.find((one) => !isDeepStrictEqual(found[one], expected[one]))
  if (topic === undefined) return undefined
  const [has, needs] = [found[topic]!, expected[topic]!]
  const missing = needs.filter((line) => !has.includes(line))
  const extra = has.filter((line, index) => !needs.includes(line) || has[index - 1] === line)
  return `${topic} lacks ${missing.length} records (${missing.slice(0, 3)}), and has ${extra.length} others (${extra.slice(0, 3)})`
}
