import { succeeded, type Verdict } from '@ottla/client'
import { type Scene, TOMBSTONE_RETENTION_MS, TOPIC } from './scene.ts'

/** What happens to the topic after a reader has read the records `a` and `b`. */
interface MatrixEvent {
  /** Runs while the reader is stopped, or cut off from the brokers. */
  readonly happen: (scene: Scene) => Promise<void>
  /** Runs when the reader has had time to notice. */
  readonly afterwards?: (scene: Scene) => Promise<void>
  /** Why the event cannot meet a running reader. */
  readonly onlyStopped?: string
}

const MOVES_BY_RESTART = 'An application moves to another cluster by a restart with its address.'

async function move(scene: Scene, way: 'promote' | 'failover'): Promise<void> {
  await scene.brokers.get('new')!.start()
  scene.cluster = 'new'
  const { links } = scene.admin.admin
  await links.create({ name: 'old', source: 'old:9092', topicPattern: '.*' })
  await scene.world.sleep(15_000)
  await links[way]('old')
}

/** One event for each verdict. `continues` is the control. */
export const events = {
  continues: { happen: (scene) => scene.write('c') },
  /** The new cluster has `a`, `b` and `c`. */
  moved: {
    onlyStopped: MOVES_BY_RESTART,
    async happen(scene) {
      await move(scene, 'promote')
      await scene.write('c')
    },
  },
  /** The new topic has `x`, `y` and `z`, so the old offset is within it. */
  recreated: {
    async happen(scene) {
      succeeded(await scene.admin.admin.topics.delete([TOPIC]))
      await scene.createTopic()
      await scene.write('xyz')
    },
  },
  /** The log loses `b`. Afterwards it gets `c`, with the same offset. */
  truncated: {
    async happen(scene) {
      const broker = scene.brokers.get('old')!
      broker.kill()
      const file = await broker.node.restart().disk.open(`/data/${TOPIC}-0/${'0'.repeat(20)}.log`, 'read-write')
      await file.truncate((await file.sizeBytes()) / 2)
      await file.close()
      await broker.start()
    },
    afterwards: (scene) => scene.write('c'),
  },
  /** The log gets `c` and `d`, and then starts at `d`. */
  overtaken: {
    async happen(scene) {
      await scene.write('cd')
      succeeded(await scene.admin.admin.topics.deleteRecords([{ topic: TOPIC, partition: 0, offset: 3 }]))
    },
  },
  /** The log gets a tombstone for `a`, which compaction removes. It then has `b` and `c`. */
  tombstonesLost: {
    async happen(scene) {
      await scene.admin.produce(TOPIC, [{ key: 'a', value: null }])
      // The cleaner leaves the newest segment alone, so each round rolls one. Only the last `c` survives it.
      while ((await scene.readKeys(TOPIC)).includes('a')) {
        await scene.world.sleep(TOMBSTONE_RETENTION_MS / 2)
        await scene.write('c')
      }
    },
  },
  /** The added partition gets `c`. */
  partitionsAdded: {
    async happen(scene) {
      succeeded(await scene.admin.admin.topics.createPartitions([{ topic: TOPIC, count: 2 }]))
      await scene.admin.topic(TOPIC, { fresh: true })
      await scene.write('c', 1)
    },
  },
  /** Another cluster has an unrelated topic of the same name, with `x`, `y` and `z`. */
  unknown: {
    onlyStopped: MOVES_BY_RESTART,
    async happen(scene) {
      await scene.brokers.get('new')!.start()
      scene.cluster = 'new'
      await scene.createTopic()
      await scene.write('xyz')
    },
  },
} satisfies Record<Verdict['kind'], MatrixEvent>

export const listEvents = () => Object.entries(events) as [Verdict['kind'], MatrixEvent][]
