import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { BatchWriter } from './batch-writer.ts'
import { ProducerBatch } from './producer-batch.ts'

it('holds no references to sends after it has settled', { tags: 'slow' }, async () => {
  setFlagsFromString('--expose-gc')
  const collectGarbage = runInNewContext('gc') as () => void
  const batch = new ProducerBatch(
    { topic: 't', partition: 0, name: 't-0' },
    { writer: new BatchWriter(Buffer.alloc(100)), deadlineMs: 1, heldBytes: 100, onSettled: () => undefined },
  )
  let toldCount = 0
  const send = new WeakRef({
    openCount: 0,
    onBatchSettled: () => {
      toldCount += 1
    },
  })
  batch.add(send.deref()!)
  batch.succeed(0, -1)
  expect(toldCount).toBe(1)
  // A `WeakRef` keeps its target alive until the end of the turn.
  await new Promise((resolve) => setImmediate(resolve))
  collectGarbage()
  expect(send.deref()).toBeUndefined()
  expect(batch.outcomeOf(3)).toEqual({ offset: 3 })
})
