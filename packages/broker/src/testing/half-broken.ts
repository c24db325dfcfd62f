import { World } from '@ottla/platform/simulated'
import { ReplicaStage } from './replica-stage.ts'

/** It needs a new block on the disk, and several packets. */
export const LARGE = 'x'.repeat(10_000)
export const ALL = [1, 2, 3]
const PORT = 9092
const PACKET_BYTES = 1_400

/** Runs brokers with default timeouts. Broker 3 leads partition 0, and broker 1 leads partition 1. */
export function play(
  body: (stage: ReplicaStage) => Promise<void>,
  settings: Readonly<Record<string, string>> = {},
  brokerIds = ALL,
): Promise<void> {
  const start = async (stage: ReplicaStage) => {
    await stage.create({ 'min.insync.replicas': '2' }, [[3, 1, 2], ALL])
    const errorName = await stage.write(3, 'first')
    if (errorName !== 'NONE') throw new Error(`the first write failed with ${errorName}`)
    await body(stage)
  }
  return ReplicaStage.run(settings, start, new World('half broken'), brokerIds)
}

export function fillDisk({ cluster }: ReplicaStage, id: number): () => void {
  return cluster.node(id).node.disk.faults.add({ path: /^\/data\/t-/, kind: 'full', operations: ['write'] })
}

/** Keeps brokers from connecting to broker `id`. */
export function block({ world }: ReplicaStage, id: number, from = ALL): void {
  for (const other of from) world.network.block(`node-${other}`, `node-${id}`, PORT)
}

/** Drops the messages between brokers that do not fit into one packet. */
export function dropLarge({ world }: ReplicaStage, from: readonly number[], to: readonly number[]): void {
  for (const one of from)
    for (const other of to) world.network.dropLarge(`node-${one}`, `node-${other}`, PORT, PACKET_BYTES)
}

export function healthOf({ cluster }: ReplicaStage, id: number): { isReady: boolean; reasons: readonly string[] } {
  return cluster.node(id).broker.health
}

export function countReady(stage: ReplicaStage): number {
  return ALL.filter((id) => healthOf(stage, id).isReady).length
}

export function linesWith({ world }: ReplicaStage, text: string): string[] {
  return world.log
    .lines()
    .map((line) => JSON.stringify(line))
    .filter((line) => line.includes(text))
}
