import { appendFileSync } from 'node:fs'
import { NotPlayed, type RecordedProgram } from '../recorded.ts'
import { replayProgram } from '../replay.ts'
import { KafkaRecorder } from './kafka-recorder.ts'
import { knownDifferences } from './known-differences.ts'
import { randomProgram, type Trial } from './random-program.ts'
import { shrink } from './shrink.ts'

export interface FuzzOptions {
  /** One seed, or a range such as `1-10000`. */
  readonly seeds: string
  readonly kafkaVersion: string
  /** How many differing programs to reduce and print in full. */
  readonly shrink: number
  /** A file to which the reduced programs are appended, with Kafka's results. */
  readonly save?: string | undefined
}

/**
 * Runs random programs in Kafka's TopologyTestDriver and in Ottla's. Returns false if any result differs for an unknown
 * reason.
 */
export async function fuzzStreams(options: FuzzOptions, print: (line: string) => void): Promise<boolean> {
  const [first, last] = parseSeeds(options.seeds)
  const kafka = new KafkaRecorder(options.kafkaVersion)
  const known = new Map<string, number[]>()
  let unknownCount = 0
  try {
    for (let seed = first; seed <= last; seed++) {
      const { recorded, differences, reason } = await judge(kafka, randomProgram(seed))
      if (differences.length === 0) continue
      if (reason !== undefined) {
        known.set(reason, [...(known.get(reason) ?? []), seed])
        continue
      }
      print(`seed ${seed}: ${differences[0]}`)
      if (unknownCount++ >= options.shrink) continue
      const smallest = await printSmallest(kafka, recorded, print)
      if (options.save !== undefined) appendFileSync(options.save, `${JSON.stringify(smallest)}\n`)
    }
  } finally {
    await kafka.close()
  }
  for (const [reason, seeds] of known) print(`known, ${seeds.length} times (first: seed ${seeds[0]}): ${reason}`)
  const knownCount = [...known.values()].flat().length
  const agreedCount = last - first + 1 - knownCount - unknownCount
  print(`${agreedCount} programs agree, ${knownCount} differ as documented, ${unknownCount} differ`)
  return unknownCount === 0
}

function parseSeeds(seeds: string): [number, number] {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(seeds) ?? []
  if (!(Number(first) <= Number(last))) throw new RangeError(`--seeds must look like 7 or 1-1000, not ${seeds}`)
  return [Number(first), Number(last)]
}

async function compare(kafka: KafkaRecorder, trial: Trial) {
  const recorded = await kafka.record(trial)
  const replay = await replayProgram(recorded)
  if (replay instanceof NotPlayed) throw replay
  return { recorded, differences: replay.differences }
}

/**
 * Compares a program's results and classifies any difference. A difference is known only if the results match after the
 * known causes are removed from the program. Otherwise, returns the modified program's result, in which known
 * differences no longer hide the unknown one.
 */
async function judge(kafka: KafkaRecorder, trial: Trial) {
  const original = await compare(kafka, trial)
  let [changed, result] = [trial, original]
  for (const { reason, avoid } of original.differences.length > 0 ? knownDifferences : []) {
    const next = avoid(changed)
    if (JSON.stringify(next) === JSON.stringify(changed)) continue
    ;[changed, result] = [next, await compare(kafka, next)]
    if (result.differences.length === 0) return { ...original, reason }
  }
  return { ...result, reason: undefined }
}

async function printSmallest(kafka: KafkaRecorder, found: RecordedProgram, print: (line: string) => void) {
  const trialOf = ({ name, program, config, input }: Trial) => ({ name, program, config, input })
  const smallest = await shrink(trialOf(found), async (trial) => {
    const { recorded, differences } = await compare(kafka, trial)
    return differences.length > 0 && recorded.error?.at === found.error?.at
  })
  const { program, config, input } = smallest
  const text = (hex: string | null) => (hex === null ? null : Buffer.from(hex, 'hex').toString())
  print(
    `  ${JSON.stringify(config, (key, value) => (/^(default|application|configTo)/.test(key) ? undefined : value))}`,
  )
  for (const step of program) print(`  ${JSON.stringify(step).replaceAll('"', '')}`)
  for (const [step, { topic, keyHex, valueHex, timestamp, headers, commit, restart }] of input.entries()) {
    const record = () => `${topic} ${text(keyHex)}=${text(valueHex)} @${timestamp} ${headers.join(' ')}`
    print(`  ${step}: ${topic === undefined ? '' : record()}${restart ? 'restart' : commit ? ' commit' : ''}`)
  }
  const { recorded, differences } = await compare(kafka, smallest)
  for (const difference of differences.slice(0, 3)) print(`  ${difference}`)
  return recorded
}
