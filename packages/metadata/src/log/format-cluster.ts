import type { Disk, Random } from '@ottla/platform'
import { type Uuid, Writer } from '@ottla/protocol'
import { controlBatch } from '@ottla/protocol/record'
import { kRaftVersionRecord, snapshotFooterRecord, snapshotHeaderRecord, votersRecord } from '@ottla/protocol/records'
import { type FormattedFile, formatDirectories } from '@ottla/storage/format'
import { bootstrapRecords } from '../records/bootstrap-records.ts'
import type { MetadataRecord } from '../records/record.ts'
import { BOOTSTRAP_CHECKPOINT } from './log-adapter.ts'
import { encodeCheckpoint } from './snapshot.ts'

/** An initial voter of a dynamic quorum, whose voters are stored in the metadata log. */
export interface InitialVoter {
  readonly nodeId: number
  readonly directoryId: Uuid
  readonly listenerName: string
  readonly host: string
  readonly port: number
}

export interface FormatClusterOptions {
  readonly disk: Disk
  readonly random: Random
  readonly nowMs: number
  /** The directories to format. The first holds the metadata log. */
  readonly directories: readonly string[]
  readonly nodeId: number
  readonly clusterId: string
  readonly formatted: 'refuse' | 'skip'
  /** The initial finalized feature levels. A feature at level 0 gets no record. */
  readonly features: ReadonlyMap<string, number>
  /** Additional bootstrap records, such as SCRAM credentials. */
  readonly records?: readonly MetadataRecord[]
  /** The initial voters of a dynamic quorum (kraft.version 1). Without them the quorum is static. */
  readonly voters?: readonly InitialVoter[]
  readonly directoryIds?: ReadonlyMap<string, Uuid>
  readonly onDirectory?: (directory: string) => void
}

/**
 * Formats a node's log directories, for `kafka-storage format` and for the first start of a broker. Each gets
 * `bootstrap.checkpoint` with the cluster's first records, and then `meta.properties`. The controller later copies
 * these records into the metadata log. Returns the directories that were formatted.
 */
export function formatCluster(options: FormatClusterOptions): Promise<readonly string[]> {
  const { features, records = [], voters, nowMs, directories } = options
  const bootstrap = encodeCheckpoint([...bootstrapRecords(features), ...records], nowMs)
  const filesOf = (directory: string): FormattedFile[] => {
    const files = [{ folder: '', name: BOOTSTRAP_CHECKPOINT, bytes: bootstrap }]
    if (voters === undefined || directory !== directories[0]) return files
    return [...files, { folder: METADATA_FOLDER, name: FIRST_SNAPSHOT, bytes: encodeVoters(voters, nowMs) }]
  }
  return formatDirectories({ ...options, filesOf })
}

export const METADATA_FOLDER = '__cluster_metadata-0'
const FIRST_SNAPSHOT = '00000000000000000000-0000000000.checkpoint'
const KRAFT_VERSION_LEVEL = 1

/** Encodes the first snapshot of a dynamic quorum, which contains only the KRaft version and the voters. */
function encodeVoters(voters: readonly InitialVoter[], nowMs: number): Uint8Array {
  const place = (baseOffset: number) => ({ baseOffset, partitionLeaderEpoch: 0, timestampMs: nowMs })
  const value = (write: (writer: Writer) => void) => {
    const writer = new Writer()
    write(writer)
    return writer.finish()
  }
  const header = value((writer) =>
    snapshotHeaderRecord.write(writer, { version: 0, lastContainedLogTimestamp: nowMs }, 0),
  )
  const version = value((writer) =>
    kRaftVersionRecord.write(writer, { version: 0, kRaftVersion: KRAFT_VERSION_LEVEL }, 0),
  )
  const members = value((writer) => votersRecord.write(writer, { version: 0, voters: voters.map(memberOf) }, 0))
  const footer = value((writer) => snapshotFooterRecord.write(writer, { version: 0 }, 0))
  const begin = controlBatch(place(0), [
    { type: 'SNAPSHOT_HEADER', value: header },
    { type: 'KRAFT_VERSION', value: version },
    { type: 'KRAFT_VOTERS', value: members },
  ])
  const end = controlBatch(place(3), [{ type: 'SNAPSHOT_FOOTER', value: footer }])
  const bytes = new Uint8Array(begin.length + end.length)
  bytes.set(begin)
  bytes.set(end, begin.length)
  return bytes
}

export function memberOf({ nodeId, directoryId, listenerName, host, port }: InitialVoter) {
  return {
    voterId: nodeId,
    voterDirectoryId: directoryId,
    endpoints: [{ name: listenerName, host, port }],
    kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: KRAFT_VERSION_LEVEL },
  }
}
