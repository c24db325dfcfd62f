import { exitCode } from '@ottla/app-kit/exit-code'
import type { Client } from '@ottla/client'
import { findTieredTopics, findTopic } from '@ottla/operations'
import { inParallel } from '@ottla/storage'
import { decodeRemoteMetadata, REMOTE_METADATA_TOPIC, RemoteMetadata, RemoteStorageError } from '@ottla/tiered-storage'
import { type ClusterView, type RemoteRange, verifyRemoteStorage } from '@ottla/tiered-storage/recovery'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { InputError } from '../errors/report.ts'
import { counted } from '../output/amounts.ts'
import { type OutputFormat, printRows } from '../output/format.ts'
import { printNotice } from '../output/status-line.ts'
import { type StoreAccess, withStore } from './store-access.ts'

export interface VerifyOptions extends ClusterAccess, StoreAccess {
  readonly topic?: string
  readonly deep?: boolean
  readonly output: OutputFormat
}

const CONCURRENT_READS = 8

export async function verify(options: VerifyOptions): Promise<void> {
  const { topic, deep: isDeep, output } = options
  const { findings, segmentCount, objectCount } = await withStore(options, (storage) =>
    withClient(options, (client) => verifyRemoteStorage(storage, viewCluster(client, topic), { topic, isDeep })),
  )
  if (findings.length > 0 || output !== 'table')
    printRows(findings, ['problem', 'topic', 'partition', 'detail'], output)
  const checked = `checked ${counted(segmentCount, 'segment')} and ${counted(objectCount, 'object')}`
  const matches = `the store matches the metadata${isDeep ? '' : '; --deep also checks the records'}`
  printNotice(`${checked}: ${findings.length === 0 ? matches : counted(findings.length, 'problem')}`)
  if (findings.length > 0) process.exitCode = exitCode.failed
}

/** Uses only Kafka's own APIs, so that the store of an Apache Kafka cluster can be verified before a migration. */
function viewCluster(client: Client, only: string | undefined): ClusterView {
  const metadata = new RemoteMetadata()
  const positions = new Map<number, number>()
  const readPartition = async ({ partition }: { partition: number }) => {
    const from = positions.get(partition) ?? 'earliest'
    for await (const records of client
      .read({ topic: REMOTE_METADATA_TOPIC, partition, from, until: 'end' })
      .batches()) {
      for (const { value, offset } of records) {
        positions.set(partition, offset + 1)
        try {
          if (value !== null) metadata.apply(decodeRemoteMetadata(value), offset)
        } catch (error) {
          if (!(error instanceof RemoteStorageError)) throw error
          printNotice(`skipping offset ${offset} of partition ${partition}: ${error.message}`)
        }
      }
    }
  }
  return {
    async readMetadata() {
      const topic = await findTopic(client, REMOTE_METADATA_TOPIC)
      if (topic === undefined)
        throw new InputError(`this cluster does not use tiered storage: it has no topic ${REMOTE_METADATA_TOPIC}`)
      await inParallel(topic.partitions, CONCURRENT_READS, readPartition)
      return metadata
    },
    readRanges: () => readRanges(client, only),
  }
}

async function readRanges({ admin }: Client, only: string | undefined): Promise<RemoteRange[]> {
  const topics = (await findTieredTopics(admin)).filter(({ name }) => (only ?? name) === name)
  if (only !== undefined && topics.length === 0)
    throw new InputError(`${only} is not a topic with remote.storage.enable=true`)
  const partitions = topics.flatMap(({ name, id = '', partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, topicId: id, partition })),
  )
  const starts = await admin.partitions.offsetsAt(partitions, 'earliest')
  const localStarts = await admin.partitions.offsetsAt(partitions, 'earliest-local')
  return partitions.map((partition, index) => ({
    ...partition,
    startOffset: starts[index]!,
    localStartOffset: localStarts[index]!,
  }))
}
