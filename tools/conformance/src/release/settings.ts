import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Client, type ConfigResource, connect, succeeded } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { listOffsetsApi, updateFeaturesApi } from '@ottla/protocol/messages'
import { readLines, Tally } from '../operating/recorded-lines.ts'
import { differenceOf, startSecured } from '../security/secured-broker.ts'

export type Settings = Readonly<Record<string, string>>

interface Line {
  readonly case: string
  readonly settings: Settings
  readonly codec: 'gzip'
  readonly recordsInBatch: number
  readonly valueBytes: number
  readonly to: number
  readonly outcome?: string
  readonly listOffsetsByTime: string
}

const SAFE_DOWNGRADE = 2

/** The cases of copy lags and racks need a clock or several brokers, so tests beside their code have the recorded results. */
const plays: Readonly<Record<string, (client: Client, name: string, line: Line) => Promise<unknown>>> = {
  'create a topic': (client, name, { settings }) => client.admin.createTopic({ name, configs: settings }),
  'set for a group': (client, name, { settings }) => configure(client, { type: 'group', name }, settings),
  async produce(client, name, { settings, codec, recordsInBatch, valueBytes }) {
    await client.admin.createTopic({ name, configs: settings })
    await using producer = client.producer({ compressionType: codec })
    await producer.send(name, Array(recordsInBatch).fill({ value: 'x'.repeat(valueBytes) }))
  },
  async 'the limit is lowered below that stored record'(client, name, line) {
    await plays.produce!(client, name, { ...line, settings: {}, codec: 'gzip', recordsInBatch: 1, valueBytes: 2_000 })
    await configure(client, { type: 'topic', name }, line.settings)
    const { topics } = await client.send(listOffsetsApi, {
      replicaId: -1,
      topics: [{ name, partitions: [{ timestamp: 1 }] }],
    })
    return KafkaError.fromCode(topics[0]!.partitions[0]!.errorCode)
  },
  async 'lower metadata.version from 33'(client, _name, { to }) {
    const featureUpdates = [{ feature: 'metadata.version', maxVersionLevel: to, upgradeType: SAFE_DOWNGRADE }]
    return KafkaError.fromCode((await client.send(updateFeaturesApi, { featureUpdates })).errorCode)
  },
}

/** Replays the recorded outcomes of the settings that are new in Kafka 4.4. */
export async function replaySettings(file: string): Promise<boolean> {
  const tally = new Tally()
  const store = mkdtempSync(join(tmpdir(), 'ottla-settings-'))
  const disk = await startSecured({ 'remote.log.storage.url': store })
  try {
    await using client = await connect({ bootstrapServers: disk.bootstrap })
    for (const [index, line] of readLines<Line>(file).entries()) {
      const work = plays[line.case]?.(client, `case-${index}`, line)
      if (work === undefined) process.stdout.write(`not run: ${line.case}\n`)
      else
        tally.add(`line ${index + 1}, ${line.case}`, await compareOutcome(work, line.outcome ?? line.listOffsetsByTime))
    }
  } finally {
    await disk.stop()
    rmSync(store, { recursive: true })
  }
  return tally.finish()
}

export async function configure(client: Client, resource: ConfigResource, settings: Settings): Promise<void> {
  const changes = Object.entries(settings).map(([name, value]) => ({ name, value, operation: 'set' as const }))
  succeeded(await client.admin.configs.alter([{ resource, changes }]))
}

/** A recorded outcome is `ok`, or an error's name and message. Only the name is compared. */
export async function compareOutcome(work: Promise<unknown>, recorded: string): Promise<string | undefined> {
  const result = await work.catch((error: unknown) => (error instanceof KafkaError ? error : Promise.reject(error)))
  return differenceOf(result instanceof KafkaError ? result.errorName : 'ok', recorded.split(':')[0])
}
