import { World } from '@ottla/platform/simulated'
import { expect, it, vi } from 'vitest'
import { fromClient, openTestLog, readAll, testBatch, testEnvironment } from '../testing/test-logs.ts'
import { appendMarker, transactionModel } from '../testing/transactions.ts'
import { AbortAudit, type ScanAhead } from './abort-audit.ts'

it.each([1, 2, 3])('finds exactly the aborted batches of any read without an index (seed %i)', (seed) => {
  const world = new World(seed)
  return world.runOn('a', async (node) => {
    const { random } = world
    const log = await openTestLog(testEnvironment(node.platform))
    const sequences = [0, 0, 0]
    for (let step = 0; step < 200; step += 1) {
      const producerId = random.integer(3)
      const producer = { producerId, producerEpoch: 0, isTransactional: true }
      if (random.chance(0.2)) await appendMarker(log, random.pick(['ABORT', 'COMMIT']), producerId)
      else await log.append(testBatch(1, { ...producer, baseSequence: sequences[producerId]!++ }), fromClient)
    }
    const { batches } = await readAll(log)
    const aborts = transactionModel(batches).ended.filter(({ isAborted }) => isAborted)
    const hiddenBy = (list: readonly { producerId: number; firstOffset: number; lastOffset: number }[], at: number) =>
      !batches[at]!.isControl &&
      list.some((one) => one.producerId === batches[at]!.producerId && one.firstOffset <= at && at < one.lastOffset)
    const scan = vi.fn<ScanAhead>(async (offset, visit) => batches.slice(offset).some((one) => visit(one) === false))
    const audit = new AbortAudit(() => {})
    const check = async (from: number, to: number) => {
      const chunks = batches
        .slice(from, to)
        .map((one) => one.bytes.subarray(one.position, one.position + one.sizeBytes))
      const found = await audit.complete(chunks, [], { version: 0, scan })
      for (let at = from; at < to; at += 1) expect(hiddenBy(found, at)).toBe(hiddenBy(aborts, at))
    }
    for (let at = 0; at < 200; at += 1) await check(at, at + 1)
    expect(scan.mock.calls.length).toBeLessThan(50)
    for (let from = 190; from >= 0; from -= 7) await check(from, from + 1 + random.integer(10))
  })
})
