import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type FailureHandler, logAndContinue, type StateStore, type Topology } from '@ottla/streams'
import { TopologyTestDriver, type WrittenRecord } from '@ottla/streams/testing'
import { extractorNamed } from './extractors.ts'
import { buildLowerProgram, isLowerProgram } from './lower-program.ts'
import { buildProgram } from './program.ts'
import { NotPlayed, type RecordedHeader, type RecordedOutput, type RecordedProgram } from './recorded.ts'

export interface ReplayOptions {
  readonly only?: string | undefined
  readonly isVerbose?: boolean | undefined
  readonly tell: (line: string) => void
}

/** Runs recorded Kafka Streams programs and compares the results with the recordings. */
export async function replayStreams(folder: string, { only = '', isVerbose, tell }: ReplayOptions): Promise<boolean> {
  const total = { agreed: 0, differed: 0, left: 0 }
  const reasons = new Map<string, number>()
  for (const file of readdirSync(folder).filter((name) => name.endsWith('.jsonl') && name !== 'formats.jsonl')) {
    const count = { agreed: 0, differed: 0, left: 0 }
    for (const line of readFileSync(join(folder, file), 'utf8').split('\n')) {
      if (line === '') continue
      const recorded = JSON.parse(line) as RecordedProgram
      const title = `${file}: ${recorded.name}`
      if (!title.includes(only)) continue
      const outcome = await replayProgram(recorded)
      if (outcome instanceof NotPlayed) {
        count.left++
        reasons.set(outcome.message, (reasons.get(outcome.message) ?? 0) + 1)
      } else if (outcome.differences.length === 0) count.agreed++
      else {
        count.differed++
        tell(`  ${title}`)
        for (const difference of outcome.differences.slice(0, isVerbose ? 50 : 2)) tell(`      ${difference}`)
      }
    }
    if (count.agreed + count.differed + count.left === 0) continue
    tell(`${file}: ${count.agreed} agree, ${count.differed} differ, ${count.left} left out`)
    for (const key of ['agreed', 'differed', 'left'] as const) total[key] += count[key]
  }
  for (const [reason, times] of [...reasons].sort((a, b) => b[1] - a[1])) tell(`left out for ${reason}: ${times}`)
  tell(`${total.agreed} programs agree, ${total.differed} differ, ${total.left} left out`)
  return total.differed === 0 && total.agreed > 0
}

const EMIT_OF_WINDOWS = '__emit.interval.ms.kstreams.windowed.aggregation__'
const EMIT_OF_JOINS = '__emit.interval.ms.kstreams.outer.join.spurious.results.fix__'

/** Programs whose results depend on Java or Kafka Streams internals, with the reason. */
const differentByNature: Readonly<Record<string, string>> = {
  'join store with the wrong window size': 'a mistake that the options of a join cannot express',
  'join store without duplicates': 'a mistake that the options of a join cannot express',
  'store calls on persistentKeyValue': 'an estimate of how many entries there are',
  'store calls on persistentKeyValue, cached': 'an estimate of how many entries there are',
  'store calls on inMemoryKeyValue, cached': 'an estimate of how many entries there are',
  'tumbling window with store, cached': 'a cache that still has windows which its store has forgotten',
  float: 'the way in which Java writes a float as text',
  'positions in changelog headers': 'positions of sources in changelogs, an internal setting',
  'stream-table leftJoin with grace and a null key':
    'a failure at records without a key, which are joined with null here',
  'timestampedKeyValue store on persistentKeyValue': 'timestamped stores on top of stores without timestamps',
  'list of double': 'the way in which Java writes a double as text',
}

/** A record formatted for comparison. */
export interface ShownRecord {
  readonly step: number
  readonly topic: string
  readonly text: string
}

export interface Replay {
  readonly differences: readonly string[]
  /** The records that Ottla and Kafka Streams wrote; empty if the program did not start. */
  readonly ours: readonly ShownRecord[]
  readonly theirs: readonly ShownRecord[]
}

export async function replayProgram(recorded: RecordedProgram): Promise<Replay | NotPlayed> {
  const reason = differentByNature[recorded.name]
  if (reason !== undefined) return new NotPlayed(reason)
  const notes: string[] = []
  let at: 'build' | 'start' | 'input' = 'build'
  let step: number | undefined
  let driver: TopologyTestDriver | undefined
  const differences: string[] = []
  const steps: number[] = []
  try {
    const topology = isLowerProgram(recorded)
      ? buildLowerProgram(recorded)
      : buildProgram(recorded, (note) => notes.push(note))
    if (recorded.describe !== null) differences.push(...compareTopology(topology, recorded))
    at = 'start'
    driver = new TopologyTestDriver(topology, settingsOf(recorded))
    at = 'input'
    for (step = 0; step < recorded.input.length; step++) {
      await play(recorded.input[step]!, driver)
      while (steps.length < driver.written.length) steps.push(step)
    }
    if (recorded.error !== undefined)
      differences.push(`nothing fails, where Kafka's library does: ${recorded.error.message}`)
  } catch (error) {
    if (error instanceof NotPlayed) return error
    const { error: expected } = recorded
    const place = at === 'input' ? `input ${step}` : at
    if (expected === undefined) {
      return { differences: [...differences, `fails at ${place}: ${(error as Error).stack}`], ours: [], theirs: [] }
    }
    // Ottla may report an error at an earlier stage than Java, but never at a later one.
    const order = ['build', 'start', 'input']
    if (
      order.indexOf(at) > order.indexOf(expected.at) ||
      (expected.at === 'input' && at === 'input' && step !== expected.step)
    ) {
      differences.push(`fails at ${place}, not at ${expected.at} ${expected.step ?? ''}: ${(error as Error).message}`)
    }
    if (at !== 'input') return { differences, ours: [], theirs: [] }
  }
  while (driver !== undefined && steps.length < driver.written.length) steps.push(step ?? 0)
  const records = showRecords(driver!.written, steps, recorded)
  differences.push(...compareRecords(records))
  if (recorded.error === undefined) differences.push(...compareStores(driver!.stores, recorded))
  driver!.close()
  return { differences, ...records }
}

function play(input: RecordedProgram['input'][number], driver: TopologyTestDriver): void | Promise<void> {
  if (input.advanceWallClockMs !== undefined) return driver.advanceWallClockTime(input.advanceWallClockMs)
  if (input.restart) return driver.restart()
  if (input.topic === undefined) return driver.commit()
  const { topic, keyHex, valueHex, timestamp, headers, commit } = input
  const record = { topic, key: bytesOf(keyHex), value: bytesOf(valueHex), timestamp, headers: headers.map(toHeader) }
  return driver.pipe(record, { commit: commit !== false })
}

/**
 * Matches the recorder's production exception handler, which writes no dead letters. A TypeError still fails, because
 * Java does not call the handler for a value of the wrong class.
 */
const productionContinue: FailureHandler = (_failed, error) => ({
  response: error instanceof TypeError ? 'fail' : 'continue',
  deadLetters: [],
})

function settingsOf({ config }: RecordedProgram) {
  const handler = (name: string) => (config[name] === undefined ? {} : logAndContinue)
  const settings = {
    applicationId: String(config['application.id']),
    cacheMaxBytes: Number(config['statestore.cache.max.bytes']),
    deadLetterTopic: config['errors.dead.letter.queue.topic.name'] as string | undefined,
    deserializationExceptionHandler: handler('deserialization.exception.handler'),
    processingExceptionHandler: handler('processing.exception.handler'),
    productionExceptionHandler: config['production.exception.handler'] === undefined ? {} : productionContinue,
    defaultTimestampExtractor: extractorNamed(String(config['default.timestamp.extractor'] ?? 'failOnInvalid')),
    emitIntervalMs: Number(config[EMIT_OF_WINDOWS] ?? config[EMIT_OF_JOINS] ?? 0),
  }
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => typeof value !== 'object'))
}

function compareTopology(topology: Topology, recorded: RecordedProgram): string[] {
  const described = topology.describe()
  const differences: string[] = []
  const [ours, theirs] = [described.split('\n'), recorded.describe!.split('\n')]
  const line = ours.findIndex((text, index) => text !== theirs[index])
  if (described !== recorded.describe) {
    differences.push(`line ${line + 1} of its description: ${ours[line]}\n          not ${theirs[line]}`)
  }
  const nodes = [...topology.nodes.values()].map((node) => [node.name, ...(node.kind === 'source' ? [] : node.parents)])
  if (recorded.nodes !== undefined) differences.push(...compare('the order of steps', nodes, recorded.nodes))
  return differences
}

function showRecords(written: readonly WrittenRecord[], steps: readonly number[], recorded: RecordedProgram) {
  const expected = [...recorded.output, ...recorded.internal].sort((a, b) => a.n - b.n)
  // Sort a suppression buffer's changelog records within a commit, because their order is arbitrary. Ignore them after
  // a failure, when only Kafka writes them.
  const buffers = new Set(
    expected.flatMap(({ topic, headers }) =>
      headers.some(([name]) => name === 'v') || topic.includes('-SUPPRESS-') ? topic : [],
    ),
  )
  const failedAt = recorded.error?.step
  const inOrder = (records: ShownRecord[]) => {
    const kept = records.filter(({ topic, step }) => !(buffers.has(topic) && step === failedAt))
    const sorted: ShownRecord[] = []
    for (let start = 0; start < kept.length;) {
      const { topic, step } = kept[start]!
      let end = start + 1
      while (buffers.has(topic) && kept[end]?.topic === topic && kept[end]!.step === step) end++
      sorted.push(...kept.slice(start, end).sort((a, b) => (a.text < b.text ? -1 : 1)))
      start = end
    }
    return sorted
  }
  const ours = inOrder(
    written
      .map((record, index) => ({ text: shown(record, steps[index]!), topic: record.topic, step: steps[index]! }))
      // Only Ottla repeats the latest version in the changelog of a versioned store.
      .filter((_, index) => written[index]!.headers[0]?.key !== 'ottla.latest'),
  )
  const theirs = inOrder(
    expected.map((record) => ({ text: shownRecorded(record), topic: record.topic, step: record.step })),
  )
  return { ours, theirs }
}

function compareRecords({ ours, theirs }: Pick<Replay, 'ours' | 'theirs'>): string[] {
  const differences: string[] = []
  for (let index = 0; index < Math.max(ours.length, theirs.length); index++) {
    if (ours[index]?.text === theirs[index]?.text) continue
    differences.push(`record ${index}: ${ours[index]?.text ?? 'none'}\n          not ${theirs[index]?.text ?? 'none'}`)
  }
  return differences
}

function shown(record: WrittenRecord, step: number): string {
  const { topic, partition, key, value, timestamp, headers } = record
  const shownHeaders = headers.map(({ key: name, value: bytes }) =>
    name.startsWith('__streams.errors.') && !/topic|partition|offset/.test(name) ? name : `${name}=${hexOf(bytes)}`,
  )
  return [step, topic, partition ?? null, hexOf(key), hexOf(value), timestamp ?? null, ...shownHeaders].join(' ')
}

function shownRecorded({ step, topic, partition, keyHex, valueHex, timestamp, headers }: RecordedOutput): string {
  const shownHeaders = headers.map(([name, value, mark]) => (mark === undefined ? `${name}=${value}` : name))
  return [step, topic, partition, keyHex, valueHex, timestamp, ...shownHeaders].join(' ')
}

function compareStores(stores: ReadonlyMap<string, StateStore>, recorded: RecordedProgram): string[] {
  const names = (all: Iterable<string>) => [...all].sort()
  return compare('stores', names(stores.keys()), names(Object.keys(recorded.stores)))
}

function compare(what: string, ours: unknown, theirs: unknown): string[] {
  const [a, b] = [JSON.stringify(ours), JSON.stringify(theirs)]
  return a === b ? [] : [`${what}: ${a}\n          not ${b}`]
}

function toHeader([key, value]: RecordedHeader) {
  return { key, value: bytesOf(value) }
}

function bytesOf(hex: string | null): Uint8Array | null {
  return hex === null ? null : Buffer.from(hex, 'hex')
}

function hexOf(bytes: Uint8Array | null): string | null {
  return bytes === null ? null : Buffer.from(bytes).toString('hex')
}
