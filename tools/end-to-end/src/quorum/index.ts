import { setTimeout as delay } from 'node:timers/promises'
import { randomOf } from '@ottla/rig'
import { BROKER_IDS, Cluster, CONTROLLER_IDS } from './cluster.ts'
import { TopicCreator } from './topic-creator.ts'

const mishaps = ['killed', 'frozen', 'replaced'] as const
/**
 * A node fault. `killed`: kill -9 and restart. `frozen`: SIGSTOP and SIGCONT. `replaced`: restart with an empty disk.
 */
export type Mishap = (typeof mishaps)[number]

export interface QuorumOptions {
  readonly rounds: number
  /** The seed that selects the nodes, faults and timing. */
  readonly seed: number
  /** The faults to inject. Defaults to all. */
  readonly only?: readonly Mishap[]
  /** Whether each node is stopped and started in turn at the end, as in an upgrade. */
  readonly withRollingRestart?: boolean
  readonly say?: (line: string) => void
}

export interface QuorumReport {
  readonly controllerMishaps: number
  readonly brokerMishaps: number
  /** The number of acknowledged topic creations. */
  readonly answered: number
  /** The number of failed creations, whose topics may still exist. */
  readonly unknown: number
}

const CREATORS = 4
/** Longer than the timeout after which other nodes consider a node dead. */
const FROZEN_MS_MAX = 12_000
const DOWN_MS_MAX = 4_000

/**
 * Repeatedly kills, freezes or replaces one of three controllers and three brokers while creating topics. Every
 * acknowledged topic must exist on every broker. Throws on the first violation.
 */
export async function troubleNodes(options: QuorumOptions): Promise<QuorumReport> {
  const { rounds, seed, only = mishaps, withRollingRestart = false, say } = options
  const random = randomOf(seed)
  const pick = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)]!
  const creators: TopicCreator[] = []
  const answered = () => creators.flatMap((creator) => [...creator.answered])
  const counts = { controller: 0, broker: 0 }
  const cluster = new Cluster()
  try {
    await cluster.launch()
    for (let index = 0; index < CREATORS; index += 1) {
      creators.push(await TopicCreator.start(`t${index}`, cluster.bootstrap))
    }
    for (let round = 1; round <= rounds; round += 1) {
      await delay(500 + random() * 2_000)
      const role = random() < 0.5 ? 'controller' : 'broker'
      const id = pick(role === 'controller' ? CONTROLLER_IDS : BROKER_IDS)
      const mishap = pick(only)
      await befall(cluster, id, mishap, random())
      counts[role] += 1
      // Wait for the node to catch up before the next fault, because two simultaneous faults may lose data.
      const known = answered()
      await cluster.untilAllKnow(known)
      say?.(`${role} ${id} was ${mishap}: all ${known.length} topics that were answered are there`)
    }
    if (withRollingRestart) {
      for (const node of cluster.nodes.values()) {
        await node.stop()
        await node.start()
        await cluster.untilAllKnow(answered())
      }
      say?.(`each node was stopped and started in turn: all ${answered().length} topics that were answered are there`)
    }
    await Promise.all(creators.map((creator) => creator.stop()))
    await cluster.untilAllKnow(answered())
    const unknown = creators.reduce((sum, creator) => sum + creator.unknownCount, 0)
    const { controller: controllerMishaps, broker: brokerMishaps } = counts
    return { controllerMishaps, brokerMishaps, answered: answered().length, unknown }
  } catch (error) {
    throw new Error(`seed ${seed}; ${cluster.lastWords}`, { cause: error })
  } finally {
    await Promise.allSettled(creators.map((creator) => creator.stop()))
    await cluster.dispose()
  }
}

/** Injects a fault. `share` is its duration as a fraction of the maximum. */
async function befall(cluster: Cluster, id: number, mishap: Mishap, share: number): Promise<void> {
  const node = cluster.nodes.get(id)!
  if (mishap === 'frozen') {
    const { pid } = node
    process.kill(pid, 'SIGSTOP')
    await delay(share * FROZEN_MS_MAX)
    process.kill(pid, 'SIGCONT')
    return
  }
  await node.kill()
  // The random downtime is sometimes long enough to cause a failover.
  await delay(share * DOWN_MS_MAX)
  if (mishap === 'killed') await node.start()
  else await cluster.replace(id)
}
