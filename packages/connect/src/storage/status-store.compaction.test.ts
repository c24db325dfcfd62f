import { SeededRandom, World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { jobOf } from './job.ts'
import { memoryLog, type TextRecord } from './record-log.ts'
import { StatusStore } from './status-store.ts'

const connectors = ['shop', 'shop-0', 'shop:connector-eu']

test('has the same statuses and topics after compaction, and writes the same records', async () => {
  const { platform } = new World(1).node('worker')
  const random = new SeededRandom(1)
  async function restart(log: readonly TextRecord[], act: (store: StatusStore) => void) {
    const written = new Map<string, TextRecord>()
    const store = new StatusStore(
      (apply) =>
        memoryLog((record, offset) => {
          if (offset >= log.length) written.set(record.key, record)
          apply(record, offset)
        }),
      platform,
    )
    await store.log.write(log)
    act(store)
    return { written, statuses: store.statuses, topics: connectors.map((name) => store.topicsOf(name).sort()) }
  }
  const log: TextRecord[] = []
  for (let generation = 0; generation < 80; generation++) {
    const [name, topic] = [random.pick(connectors), random.pick(['orders', 'refunds'])]
    const job = random.pick([jobOf(name), jobOf(name, 0)])
    const act = random.pick<(store: StatusStore) => void>([
      (store) => store.put(job, { state: 'RUNNING', trace: null, worker_id: 'a:8083', generation, version: null }),
      (store) => store.put(job, null),
      (store) => store.trackTopic(jobOf(name, 0), topic),
      (store) => store.resetTopics(name),
    ])
    const compacted = log.filter((one) => one.value !== null && log.findLast(({ key }) => key === one.key) === one)
    const whole = await restart(log, act)
    expect(await restart(compacted, act)).toEqual(whole)
    for (const record of whole.written.values()) log.push(record)
  }
})
