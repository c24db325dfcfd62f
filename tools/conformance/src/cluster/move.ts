import { succeeded } from '@ottla/client'
import type { Make } from '../quorum/mixed-cluster.ts'
import { until } from './broker-cluster.ts'
import type { ClusterStage } from './stage.ts'

/**
 * Migrates a cluster to the other implementation and back. Each broker's replicas are reassigned to a new broker with a
 * new ID.
 */
export async function moveByReassignment(stage: ClusterStage): Promise<void> {
  for (const make of ['ottla', 'kafka'] as const) {
    for (const id of [...stage.cluster.brokers.keys()]) await takeOver(stage, id, make)
  }
}

async function takeOver({ cluster, step }: ClusterStage, oldId: number, make: Make): Promise<void> {
  const newId = Math.max(...cluster.brokers.keys()) + 1
  const old = cluster.brokers.get(oldId)!
  await step(`${make} broker ${newId} takes over from ${old.name}`, async () => {
    await cluster.add(newId, make)
    const { admin } = await cluster.client()
    await until(`broker ${newId} is in the cluster`, async () => {
      const { brokers } = await admin.cluster.describe()
      return brokers.some(({ id }) => id === newId) ? [] : [`there are ${brokers.map(({ id }) => id)}`]
    })
    const moves = (await cluster.partitions())
      .filter(({ replicas }) => replicas.includes(oldId))
      .map(({ topic, partition, replicas }) => {
        return { topic, partition, replicas: replicas.map((id) => (id === oldId ? newId : id)) }
      })
    succeeded(await admin.partitions.move(moves))
    await until('all partitions have moved', async () =>
      (await admin.partitions.moves()).map(({ topic, partition }) => `${topic}-${partition}`),
    )
    await cluster.remove(oldId)
    await admin.cluster.unregisterBroker(oldId)
  })
}

/**
 * Migrates a cluster to the other implementation and back. Each broker is replaced under the same ID, on its old disk
 * or an empty one.
 */
export function moveInPlace(disk: 'same' | 'empty'): (stage: ClusterStage) => Promise<void> {
  return async ({ cluster, step }) => {
    for (const make of ['ottla', 'kafka'] as const) {
      for (const [id, { name }] of [...cluster.brokers]) {
        const where = disk === 'same' ? 'on its disk' : 'with an empty disk'
        await step(`${make} takes the place of ${name}, ${where}`, async () => {
          await cluster.replace(id, make, disk)
        })
      }
      if (disk === 'same') {
        await step(`${make} takes the place of the controller`, () => cluster.replaceController(make))
      }
    }
  }
}
