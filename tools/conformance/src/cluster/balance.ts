import { ottlaFile, runProgram } from '@ottla/rig'
import { PATIENCE_MS, until } from './broker-cluster.ts'
import type { ClusterStage } from './stage.ts'

/** Lets the balancer fill a new Kafka broker, and then drains that broker, with the manual's commands. */
export async function fillAndDrain({ cluster, step }: ClusterStage): Promise<void> {
  const id = cluster.brokers.size + 1
  const runCommand = async (...words: string[]) => {
    const args = [ottlaFile(), 'cluster', ...words, '--bootstrap-server', cluster.bootstrap]
    const { code, stderr } = await runProgram(process.execPath, args, { timeoutMs: PATIENCE_MS })
    if (code !== 0) throw new Error(`ottla cluster ${words.join(' ')} exited with ${code}: ${stderr}`)
  }
  const waitForReplicas = (isExpected: (count: number, average: number) => boolean) =>
    until(`the moves of broker ${id} have ended`, async () => {
      const replicas = (await cluster.partitions()).flatMap((partition) => partition.replicas)
      const count = replicas.filter((replica) => replica === id).length
      const moves = await (await cluster.client()).admin.partitions.moves()
      const isDone = moves.length === 0 && isExpected(count, replicas.length / cluster.brokers.size)
      return isDone ? [] : [`it has ${count} of ${replicas.length} replicas, and ${moves.length} moves are in flight`]
    })

  await step(`the balancer fills kafka broker ${id}`, async () => {
    await cluster.add(id, 'kafka')
    await runCommand('balancer', 'enable')
    await waitForReplicas((count, average) => count >= Math.floor(average))
    // Otherwise it could change the preferred leaders while the step waits for them.
    await runCommand('balancer', 'disable')
  })
  await step(`the balancer drains kafka broker ${id}`, async () => {
    await runCommand('drain', String(id))
    await waitForReplicas((count) => count === 0)
  })
}
