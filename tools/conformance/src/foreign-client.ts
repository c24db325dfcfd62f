import type { ConsoleTools } from './console-tools.ts'

/**
 * The operations that a scenario can ask of a client in any language. A client declares what it does not support, and
 * the results table shows that reason instead of a failure.
 */
export interface ForeignClient {
  readonly name: string
  readonly version: string
  /** Returns the reason why the client lacks an ability, or undefined if it has it. */
  lacks(ability: Ability): string | undefined
  /** The command-line tools that come with the client. */
  readonly console?: ConsoleTools | undefined

  /**
   * Connects to a cluster and closes earlier connections. `patienceMs` is how long operations retry while brokers are
   * down; kcat uses its own timeouts.
   */
  open(bootstrap: string, patienceMs?: number): Promise<void>
  /** Stops the client, even if operations are in progress. */
  end(): Promise<void>

  cluster(): Promise<ClusterView>
  createTopics(topics: readonly NewTopic[]): Promise<void>
  deleteTopics(names: readonly string[]): Promise<void>
  createPartitions(topic: string, count: number): Promise<void>
  describeConfigs(topic: string): Promise<Record<string, string | null>>
  alterConfigs(topic: string, configs: Record<string, string>): Promise<void>
  deleteRecords(place: Place, offset: number): Promise<void>

  /** Produces records and returns their offsets, if the client reports them. */
  produce(topic: string, records: readonly OutgoingRecord[], options?: ProduceOptions): Promise<number[] | undefined>
  /** Consumes from `offset` without a group, until `count` records have arrived or the timeout expires. */
  fetch(
    place: Place,
    offset: number,
    count: number,
    timeoutMs?: number,
    isolation?: Isolation,
  ): Promise<IncomingRecord[]>
  offsets(place: Place): Promise<{ earliest: number; latest: number }>
  /** Returns the first offset whose timestamp is at or after `timestamp`, or null if there is none. */
  offsetForTime(place: Place, timestamp: number): Promise<number | null>

  /** Adds a named consumer to a group. It makes progress when it is polled. */
  join(member: string, options: JoinOptions): Promise<void>
  /** Returns the member's assignment and new records. Rejects if the member was permanently removed. */
  poll(member: string): Promise<Polled>
  /** Commits the polled positions of the member's partitions. */
  commit(member: string): Promise<void>
  /** Closes the member without a commit. */
  leave(member: string): Promise<void>
  /** Runs one transaction with the named producer, which is created on first use. */
  transact(producer: string, transaction: Transaction): Promise<void>
  /** Returns a group's committed offsets for a topic, by partition. */
  committed(group: string, topic: string): Promise<Record<string, number>>
}

export type Isolation = 'read_committed' | 'read_uncommitted'

export interface JoinOptions {
  group: string
  topics: readonly string[]
  protocol: 'classic' | 'consumer'
  assignor: 'range' | 'roundrobin' | 'cooperative-sticky'
  instanceId?: string
  /** The `auto.offset.reset` policy. */
  reset: 'earliest' | 'latest'
}

export interface Polled {
  assignment: Place[]
  records: (IncomingRecord & { topic: string })[]
}

export interface Transaction {
  transactionalId: string
  topic: string
  records: readonly OutgoingRecord[]
  /** The group member whose positions are committed in the transaction. */
  offsetsOf?: string
  end: 'commit' | 'abort'
}

export const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const

export type Codec = (typeof codecs)[number]

export type Ability =
  | 'administer'
  | 'auto-create'
  | 'binary'
  | 'binary header'
  | 'commit'
  | 'console tools'
  | 'consumer protocol'
  | 'cooperative'
  | 'delete records'
  | 'empty record'
  | 'fetch'
  | 'group'
  | 'headers'
  | 'idempotence'
  | 'lost place'
  | 'mixed group'
  | 'null header'
  | 'read committed'
  | 'read once'
  | 'static member'
  | 'timestamps'
  | 'transactional twin'
  | 'transactions'
  | `codec ${Codec}`

export interface NewTopic {
  name: string
  partitions: number
  /** The replication factor. Defaults to 1. */
  replicas?: number
  configs: Record<string, string>
}

export interface Place {
  topic: string
  partition: number
}

export interface ClusterView {
  brokers: string[]
  /** Partition counts by topic name. */
  topics: Record<string, number>
}

export interface OutgoingRecord {
  partition: number
  key: Buffer | null
  value: Buffer | null
  headers: [name: string, value: Buffer | null][]
  timestamp?: number
}

export interface IncomingRecord extends OutgoingRecord {
  offset: number
  timestamp: number
}

export interface ProduceOptions {
  codec?: Codec
  idempotent?: boolean
  acks?: 'all' | 1 | 0
  /** The client's maximum request size. */
  requestBytesMax?: number
}

/** Thrown to skip a scenario that does not apply to this client or broker. */
export class NotHere extends Error {}
