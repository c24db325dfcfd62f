import type { RecordedInput, RecordedProgram } from '../recorded.ts'
import { Dice } from './dice.ts'
import { RandomTopology } from './random-topology.ts'

/** A program with its input, before any library has run it. */
export type Trial = Pick<RecordedProgram, 'name' | 'program' | 'config' | 'input'>

const ON_DISK_PERCENT = 8
const KEYS = ['a', 'a', 'b', 'b', 'c', 'ab']

/** Generates a random program and its input. The same seed always produces the same program. */
export function randomProgram(seed: number): Trial {
  const dice = new Dice(String(seed))
  // With the 5-second unit, timestamps cross the segment boundaries of window stores.
  const unitMs = dice.pick(1, 1, 1, 5000)
  const isOnDisk = dice.chance(ON_DISK_PERCENT)
  const { steps } = new RandomTopology(dice, { unitMs, isOnDisk })
  const config = {
    'application.id': 'app',
    'default.key.serde': 'string',
    'default.value.serde': 'string',
    'statestore.cache.max.bytes': dice.chance(35) ? 10 * 1024 * 1024 : 0,
    configToBuilder: true,
    ...(!isOnDisk && { 'dsl.store.suppliers.class': 'inMemoryDslStoreSuppliers' }),
    ...(dice.chance(10) && { 'dsl.store.format': 'HEADERS' }),
    ...(dice.chance(10) && { 'topology.optimization': 'all' }),
  }
  const topics = steps.flatMap(({ op, topic }) => (op !== 'to' && topic !== undefined ? String(topic) : []))
  return { name: `seed ${seed}`, program: steps, config, input: randomInput(dice, topics, unitMs) }
}

function randomInput(dice: Dice, topics: readonly string[], unitMs: number): RecordedInput[] {
  const hex = (text: string) => Buffer.from(text).toString('hex')
  const commitPercent = dice.pick(100, 50, 15)
  const restartPercent = dice.pick(0, 0, 12)
  const input: RecordedInput[] = []
  let nowMs = dice.pick(0, 40 * unitMs, 1_767_225_600_000)
  for (let left = dice.integer(8, 24); left > 0; left--) {
    nowMs += unitMs * (dice.chance(7) ? dice.integer(8, 30) : dice.integer(0, 3))
    const lateMs = dice.chance(30) ? unitMs * dice.integer(1, 14) : 0
    const value = dice.pick(dice.pick(...KEYS), `${dice.pick(...KEYS)} ${dice.pick(...KEYS)}`)
    input.push({
      topic: dice.pick(...topics),
      keyHex: dice.chance(6) ? null : hex(dice.pick(...KEYS)),
      valueHex: dice.chance(18) ? null : hex(dice.chance(8) ? 'del' : value),
      timestamp: Math.max(0, nowMs - lateMs),
      headers: dice.chance(25) ? [['h', dice.chance(15) ? null : hex(String(left))]] : [],
      commit: dice.chance(commitPercent),
    })
    if (dice.chance(restartPercent)) input.push({ restart: true } as RecordedInput)
  }
  return [...input, { commit: true } as RecordedInput]
}
