// @module-tag sim
import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { endTransactionBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it } from 'vitest'
import { checkCompactedCopies, checkReplicaCopies, checkStrays } from './replica-copies.ts'

const world = new World(1)

async function write(machine: SimulatedNode, path: string, parts: readonly Uint8Array[]): Promise<void> {
  await world.run(async () => {
    const { disk } = machine.platform
    await disk.makeDirectory(path.slice(0, path.lastIndexOf('/')))
    const file = await disk.open(path, 'create')
    await file.truncate(0)
    await file.write(parts, 0)
    await file.close()
  })
}

/** Builds a batch with one record at the given offset. */
function batchOf(offset: number, key: string, value: string | null): Uint8Array {
  const builder = new RecordBatchBuilder({ baseOffset: offset })
  builder.append(1_000, Buffer.from(key), value === null ? null : Buffer.from(value))
  return builder.buildSync()
}

const range = (start: number, end: number) => ({ start, end, deletedBelow: start })

it('compares the logs of all machines byte for byte', async () => {
  const machines = ['a', 'b'].map((name) => world.node(name))
  const log = [batchOf(0, 'k', 'one'), batchOf(1, 'k', 'two')]
  for (const machine of machines) await write(machine, '/data/t-0/0.log', log)
  checkReplicaCopies('t-0', machines, range(0, 2))
  await write(machines[1]!, '/data/t-0/0.log', [log[0]!, batchOf(1, 'k', 'six')])
  expect(() => checkReplicaCopies('t-0', machines, range(0, 2))).toThrow(
    /^the copies of t-0 differ: a has (\d+) bytes, b has \1 bytes$/,
  )
  await write(machines[1]!, '/data/t-0/0.log', [batchOf(0, 'k', 'never committed, and deleted'), log[1]!])
  checkReplicaCopies('t-0', machines, range(1, 2))
  // This replica was created after the first record was deleted.
  await write(machines[1]!, '/data/t-0/0.log', [log[1]!])
  checkReplicaCopies('t-0', machines, range(1, 2))
  expect(() => checkReplicaCopies('t-0', machines, range(0, 2))).toThrow('of b begins at 1')
})

it('accepts an empty replica only if all records were deleted', async () => {
  const machines = ['f', 'g'].map((name) => world.node(name))
  await write(machines[0]!, '/data/t-0/0.log', [batchOf(0, 'k', 'one')])
  await write(machines[1]!, '/data/t-0/1.log', [])
  checkReplicaCopies('t-0', machines, range(1, 1))
  expect(() => checkReplicaCopies('t-0', machines, range(0, 1))).toThrow('of g begins at 1')
  await write(machines[0]!, '/data/t-0/0.log', [batchOf(0, 'k', 'one'), batchOf(1, 'k', 'two')])
  expect(() => checkReplicaCopies('t-0', machines, range(1, 2))).toThrow('of g ends at 1')
})

it('accepts only transaction markers above the high watermark', async () => {
  const machines = ['h', 'i'].map((name) => world.node(name))
  const first = batchOf(0, 'k', 'one')
  const producer = { producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, partitionLeaderEpoch: 0 }
  const marker = endTransactionBatch({ ...producer, result: 'COMMIT', baseOffset: 1, timestampMs: 0 })
  await write(machines[0]!, '/data/t-0/0.log', [first])
  await write(machines[1]!, '/data/t-0/0.log', [first, marker])
  checkReplicaCopies('t-0', machines, range(0, 1))
  await write(machines[1]!, '/data/t-0/0.log', [first, batchOf(1, 'k', 'two')])
  expect(() => checkReplicaCopies('t-0', machines, range(0, 1))).toThrow('of i has a record at 1')
})

it('accepts compacted replicas that lack overwritten values or a final record', async () => {
  const machines = ['c', 'd'].map((name) => world.node(name))
  const whole = [batchOf(0, 'k', 'old'), batchOf(1, 'l', 'gone'), batchOf(2, 'l', null), batchOf(3, 'k', 'new')]
  await write(machines[0]!, '/data/t-0/0.log', [...whole, batchOf(4, 'm', 'last')])
  await write(machines[1]!, '/data/t-0/0.log', [whole[3]!])
  checkCompactedCopies('t-0', machines, range(0, 4))
  expect(() => checkCompactedCopies('t-0', machines, range(0, 5))).toThrow('of d ends at 4')
  await write(machines[1]!, '/data/t-0/0.log', [batchOf(3, 'k', 'other')])
  expect(() => checkCompactedCopies('t-0', machines, range(0, 4))).toThrow('the copies of t-0 differ: d has')
  await write(machines[1]!, '/data/t-0/0.log', [whole[0]!, whole[1]!, whole[3]!])
  expect(() => checkCompactedCopies('t-0', machines, range(0, 4))).toThrow('the tables of t-0 differ: d has')
  // Deleted records may remain in a replica's first segment.
  checkCompactedCopies('t-0', machines, range(3, 4))
})

it('finds partitions that a broker should not have', async () => {
  const machine = world.node('e')
  const metadata = new TextEncoder().encode('version: 0\ntopic_id: abc\n')
  await write(machine, '/data/t-0/partition.metadata', [metadata])
  await write(machine, '/data/t-1.0123-delete/partition.metadata', [metadata])
  checkStrays(machine, '/data', [{ folder: 't-0', topicId: 'abc' }])
  expect(() => checkStrays(machine, '/data', [])).toThrow('e has /data/t-0, which is not its own')
  expect(() => checkStrays(machine, '/data', [{ folder: 't-0', topicId: 'def' }])).toThrow('of another topic than def')
})
