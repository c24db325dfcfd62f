import { connect } from '@ottla/client'
import { apacheKafka, BrokerProcess, type BrokerTarget, externalBroker, ottla } from '@ottla/rig'
import { FailoverCluster } from '../failover-cluster.ts'
import { ShareQueue } from './share-queue.ts'
import { aloneScenarios, mixedScenarios } from './share-scenarios.ts'
import { OWN_CLIENT, ShareWorker, shareClients } from './share-worker.ts'

export interface ShareOptions {
  readonly broker: 'ottla' | 'kafka'
  readonly kafkaVersion: string
  readonly bootstrap?: string
  readonly only?: readonly string[]
  readonly client?: readonly string[]
  readonly failover?: true
}

type OnStep = (client: string, scenario: string, problems: readonly string[]) => void

const SETTINGS = {
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.min.heartbeat.interval.ms': '500',
  'group.share.heartbeat.interval.ms': '500',
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
}

/** Tests each share consumer implementation alone, and then all in one group. */
export async function judgeShareGroups(options: ShareOptions, onStep: OnStep): Promise<void> {
  const isWanted = (name: string, wanted?: readonly string[]) => wanted?.some((part) => name.includes(part)) ?? true
  const names = Object.keys(shareClients).filter((name) => isWanted(name, options.client))
  const [workers, witness] = [names.map((name) => new ShareWorker(name)), new ShareWorker(OWN_CLIENT)]
  await withBroker(options, async (broker) => {
    await using client = await connect({ bootstrapServers: broker.bootstrap })
    const play = async (who: string, name: string, run: (queue: ShareQueue) => Promise<void>) => {
      if (!isWanted(name, options.only)) return
      const queue = new ShareQueue(client, broker.bootstrap)
      try {
        await run(queue)
        await queue.end(false)
        onStep(who, name, [])
      } catch (error) {
        await queue.end(true)
        onStep(who, name, String(error).split('\n'))
      }
    }
    try {
      for (const worker of workers) await worker.start()
      for (const worker of options.failover ? [] : workers) {
        for (const { name, needs = '', run } of aloneScenarios) {
          const lack = worker.cannot[needs]
          if (lack === undefined) await play(worker.name, name, (queue) => run({ queue, broker, worker, witness }))
          else process.stdout.write(`  --   ${name}: ${lack}\n`)
        }
      }
      for (const { name, run } of mixedScenarios.filter(({ suits }) => suits(broker))) {
        await play(names.join(' + '), name, (queue) => run({ queue, broker, workers }))
      }
    } finally {
      for (const worker of [...workers, witness]) worker.kill()
    }
  })
}

async function withBroker(options: ShareOptions, work: (broker: BrokerTarget) => Promise<void>): Promise<void> {
  if (options.bootstrap !== undefined) return work(externalBroker(options.bootstrap))
  const version = options.broker === 'kafka' ? options.kafkaVersion : undefined
  const broker = options.failover
    ? await FailoverCluster.launch(version, SETTINGS)
    : await BrokerProcess.launch(version === undefined ? ottla() : await apacheKafka(version), {
        settings: SETTINGS,
        readyWithinMs: 180_000,
      })
  try {
    await work(broker)
  } finally {
    await broker.dispose()
  }
}
