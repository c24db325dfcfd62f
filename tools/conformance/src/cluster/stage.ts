import { type BrokerCluster, until } from './broker-cluster.ts'
import { recordProblems, replicaProblems } from './checks.ts'
import { PARTITIONS, topics, type Worker } from './worker.ts'

export type Note = (step: string, problems: readonly string[]) => void

/** A cluster with running clients and a reporter for each step. */
export interface ClusterStage {
  readonly cluster: BrokerCluster
  readonly workers: readonly Worker[]
  /** Changes the cluster under load, lets the clients continue, and compares their history with the logs. */
  step(what: string, change: () => Promise<void>): Promise<void>
  readonly note: Note
}

export function stageOf(cluster: BrokerCluster, workers: readonly Worker[], note: Note): ClusterStage {
  return {
    cluster,
    workers,
    note,
    async step(what, change) {
      for (const worker of workers) worker.goOn()
      try {
        await change()
        await cluster.settle()
        const reached = workers.map(({ rounds }) => rounds + ROUNDS_AFTER)
        await until('clients go on', async () =>
          workers
            .filter(({ rounds }, index) => rounds < reached[index]!)
            .map(({ name, rounds }) => `${name} ${rounds}`),
        )
      } finally {
        await Promise.all(workers.map((worker) => worker.pause()))
      }
      note(what, [...(await problemsOf(cluster, workers))])
    },
  }
}

/**
 * How many more rounds of writes the clients make after a cluster change: enough to use each codec, and to commit and
 * abort a transaction.
 */
const ROUNDS_AFTER = 6

async function problemsOf(cluster: BrokerCluster, workers: readonly Worker[]): Promise<string[]> {
  const client = await cluster.client()
  const ends = await Promise.all(
    Array.from({ length: PARTITIONS }, async (_, partition) => {
      return (await client.admin.partitions.bounds({ topic: topics.plain, partition })).latest
    }),
  )
  await Promise.all(workers.map((worker) => worker.readTo(ends)))
  const problems = workers.flatMap((worker) => worker.takeComplaints())
  for (const { name, group } of workers) {
    const committed = new Map(
      (await client.admin.groups.committed(group)).map(({ partition, offset }) => [partition, offset] as const),
    )
    for (const [partition, end] of ends.entries()) {
      if (committed.get(partition) !== end)
        problems.push(`${name}: ${partition}/${committed.get(partition)} is committed, and it has read to ${end}`)
    }
  }
  return [...problems, ...(await recordProblems(client, workers)), ...(await replicaProblems(cluster))]
}
