/** The user data that the group's leader sends to each stream thread. The layout is in docs/formats/stream-assignor.md. */
import type { TopicPartition } from '@ottla/client'
import { Reader, Writer } from '@ottla/protocol'
import { StreamsError } from '../errors.ts'
import type { HostInfo, HostPartitions } from '../runtime/instance-view.ts'
import { assignorErrors, LATEST_VERSION } from './subscription-info.ts'
import type { TaskId } from './task-id.ts'
import { readList, readTaskId, writeList, writeTaskId } from './wire-lists.ts'

/** The version in which each field was added. */
const since = {
  hosts: 2,
  common: 3,
  errorCode: 4,
  dictionary: 5,
  standbyHosts: 6,
  nextRebalance: 7,
  names: 10,
} as const
const LARGEST_LONG = Buffer.from('7fffffffffffffff', 'hex')

export interface AssignmentInfo {
  readonly version: number
  /** The newest assignor version that all members support. */
  readonly commonVersion: number
  /** The task of each assigned partition, in the order of `comparePartitions`. */
  readonly activeTasks: readonly TaskId[]
  /** The standby tasks with their input partitions. */
  readonly standbyTasks: ReadonlyMap<TaskId, readonly TopicPartition[]>
  readonly hosts: readonly HostPartitions[]
  readonly errorCode: number
  /** The wall-clock time at which this member starts another rebalance. */
  readonly nextRebalanceMs: number | undefined
}

export function comparePartitions(left: TopicPartition, right: TopicPartition): number {
  if (left.topic === right.topic) return left.partition - right.partition
  return left.topic < right.topic ? -1 : 1
}

export function encodeAssignmentInfo(info: AssignmentInfo): Uint8Array {
  const { version } = info
  const writer = new Writer()
  const writeTask = (id: TaskId) => {
    writeTaskId(writer, id)
    if (version >= since.names) writer.int32(0)
  }
  writer.int32(version)
  if (version >= since.common) writer.int32(info.commonVersion)
  writeList(writer, info.activeTasks, writeTask)
  writeList(writer, info.standbyTasks, ([id, partitions]) => {
    writeTask(id)
    writePartitions(writer, partitions, undefined)
  })
  if (version >= since.hosts) writeHosts(writer, info)
  if (version >= since.errorCode) writer.int32(info.errorCode)
  if (version >= since.nextRebalance) {
    if (info.nextRebalanceMs === undefined) writer.raw(LARGEST_LONG)
    else writer.int64(info.nextRebalanceMs)
  }
  return writer.finish()
}

export function decodeAssignmentInfo(bytes: Uint8Array): AssignmentInfo {
  const reader = new Reader(bytes)
  const version = reader.int32()
  if (version < 1 || version > LATEST_VERSION) throw invalid(`its version ${version} is not supported`)
  const readTask = () => {
    const id = readTaskId(reader)
    if (version >= since.names && reader.int32() !== 0) throw invalid('named topologies are not supported')
    return id
  }
  return {
    version,
    commonVersion: version >= since.common ? reader.int32() : version,
    activeTasks: readList(reader, readTask),
    standbyTasks: new Map(readList(reader, () => [readTask(), readPartitions(reader, undefined)] as const)),
    hosts: version >= since.hosts ? readHosts(reader, version) : [],
    errorCode: version >= since.errorCode ? reader.int32() : assignorErrors.none,
    nextRebalanceMs: version >= since.nextRebalance ? readTime(reader) : undefined,
  }
}

function rolesIn(version: number): readonly ('active' | 'standby')[] {
  return version >= since.standbyHosts ? ['active', 'standby'] : ['active']
}

function writeHosts(writer: Writer, { version, hosts }: AssignmentInfo): void {
  const roles = rolesIn(version)
  let dictionary: Map<string, number> | undefined
  if (version >= since.dictionary) {
    const partitions = roles.flatMap((role) => hosts.flatMap((host) => host[role]))
    const topics = new Set(partitions.map(({ topic }) => topic))
    dictionary = new Map([...topics].map((topic, index) => [topic, index]))
    writeList(writer, dictionary, ([topic, index]) => {
      writer.int32(index)
      writer.string(topic)
    })
  }
  for (const role of roles) {
    // A host without tasks is listed too, because a member that does not find its own host starts another rebalance.
    const listed = hosts.filter((host) => host[role].length > 0 || host.active.length + host.standby.length === 0)
    writeList(writer, listed, (one) => {
      writer.string(one.host.host)
      writer.int32(one.host.port)
      writePartitions(writer, one[role], dictionary)
    })
  }
}

function readHosts(reader: Reader, version: number): HostPartitions[] {
  const readEntry = () => [reader.int32(), reader.string()] as const
  const dictionary = version >= since.dictionary ? new Map(readList(reader, readEntry)) : undefined
  const hosts = new Map<string, HostPartitions>()
  for (const role of rolesIn(version)) {
    readList(reader, () => {
      const host: HostInfo = { host: reader.string(), port: reader.int32() }
      const key = `${host.host}:${host.port}`
      const known = hosts.get(key) ?? { host, active: [], standby: [] }
      hosts.set(key, { ...known, [role]: readPartitions(reader, dictionary) })
    })
  }
  return [...hosts.values()]
}

function writePartitions(
  writer: Writer,
  partitions: readonly TopicPartition[],
  dictionary: ReadonlyMap<string, number> | undefined,
): void {
  writeList(writer, partitions, ({ topic, partition }) => {
    if (dictionary === undefined) writer.string(topic)
    else writer.int32(dictionary.get(topic)!)
    writer.int32(partition)
  })
}

function readPartitions(reader: Reader, dictionary: ReadonlyMap<number, string> | undefined): TopicPartition[] {
  return readList(reader, () => {
    const topic = dictionary === undefined ? reader.string() : dictionary.get(reader.int32())
    if (topic === undefined) throw invalid('a host has a topic that is not in the dictionary')
    return { topic, partition: reader.int32() }
  })
}

function readTime(reader: Reader): number | undefined {
  const time = reader.int64()
  return Number.isSafeInteger(time) ? time : undefined
}

function invalid(reason: string): StreamsError {
  return new StreamsError('assignment', `the assignment from the group's leader is not valid: ${reason}`)
}
