import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeOffsetSync, type OffsetSync } from '../records.ts'
import { OffsetTranslator } from './offset-translator.ts'

const place = { topic: fc.constantFrom('orders', 'orders-1'), partition: fc.nat(1) }
const syncs = fc.array(fc.record({ ...place, upstreamOffset: fc.nat(20), downstreamOffset: fc.nat(20) }))

function translate(log: Iterable<OffsetSync>, partition: OffsetSync, offset: number): number | undefined {
  const translator = new OffsetTranslator()
  for (const sync of log) translator.add(sync)
  return translator.translate(partition, offset)
}

test('translates the same after compaction, or not at all for a group behind the remaining syncs', async () => {
  await fc.assert(
    fc.property(syncs, syncs, fc.nat(25), (old, later, offset) => {
      const compacted = [...new Map(old.map((sync) => [encodeOffsetSync(sync).key!.join(), sync])).values(), ...later]
      for (const sync of old) {
        const whole = [...old, ...later]
        const last = whole.findLast(({ topic, partition }) => topic === sync.topic && partition === sync.partition)!
        const translated = translate(compacted, sync, offset)
        if (translated === undefined) expect(offset).toBeLessThan(last.upstreamOffset)
        else expect(translated).toBe(translate(whole, sync, offset))
      }
    }),
    { seed: 1, numRuns: 100 },
  )
})
