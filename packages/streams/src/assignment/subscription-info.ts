/** The user data that a stream thread sends when it joins its group. The layout is in docs/formats/stream-assignor.md. */
import { Reader, Writer } from '@ottla/protocol'
import { parseTaskId, type TaskId, taskIdOf } from './task-id.ts'
import { readList, readTaskId, writeList, writeTaskId } from './wire-lists.ts'

export const LATEST_VERSION = 11
/** The offset sum of a running active task. */
export const RUNNING = -2
/** The offset sum assumed for a standby task in protocol versions that do not report sums. */
const UNKNOWN_SUM = -3

export const assignorErrors = { none: 0, missingSourceTopic: 1, assignmentFailed: 3, shutdownRequested: 4 } as const

/** The version in which each field was added. */
const since = { endpoint: 2, latest: 3, offsetSums: 7, uniqueField: 8, errorCode: 9, flatSums: 10, tags: 11 } as const

export interface SubscriptionInfo {
  readonly version: number
  readonly latestVersion: number
  /** A UUID with dashes, the same for all threads of an instance. */
  readonly processId: string
  /** The `application.server` of the instance as `host:port`, or an empty string. */
  readonly endpoint: string
  /** For each task with local state, the sum of its changelog offsets. */
  readonly offsetSums: ReadonlyMap<TaskId, number>
  /**
   * A counter that changes with each join, because the coordinator does not rebalance for a follower whose subscription
   * is unchanged.
   */
  readonly uniqueField: number
  readonly errorCode: number
  readonly clientTags: ReadonlyMap<string, string>
}

export function encodeSubscriptionInfo(info: SubscriptionInfo): Uint8Array {
  const { version } = info
  const writer = new Writer()
  writer.int32(version)
  if (version >= since.latest) writer.int32(info.latestVersion)
  writer.raw(Buffer.from(info.processId.replaceAll('-', ''), 'hex'))
  if (version < since.offsetSums) writeTaskLists(writer, info)
  if (version >= since.endpoint) writer.bytes(Buffer.from(info.endpoint))
  if (version >= since.offsetSums) writeOffsetSums(writer, info)
  if (version >= since.uniqueField) writer.int8(info.uniqueField)
  if (version >= since.errorCode) writer.int32(info.errorCode)
  if (version >= since.tags) {
    writeList(writer, info.clientTags, ([name, value]) => {
      writer.bytes(Buffer.from(name))
      writer.bytes(Buffer.from(value))
    })
  }
  return writer.finish()
}

/** Returns undefined for a version that this library does not know. Throws a `DecodeError` for corrupt bytes. */
export function decodeSubscriptionInfo(bytes: Uint8Array): SubscriptionInfo | undefined {
  const reader = new Reader(bytes)
  const text = () => Buffer.from(reader.bytes()).toString()
  const version = reader.int32()
  if (version < 1 || version > LATEST_VERSION) return undefined
  const latestVersion = version >= since.latest ? reader.int32() : version
  const processId = formatProcessId(reader.view(16))
  const listed = version < since.offsetSums ? readTaskLists(reader) : undefined
  return {
    version,
    latestVersion,
    processId,
    endpoint: version >= since.endpoint ? text() : '',
    offsetSums: new Map(listed ?? readOffsetSums(reader, version)),
    uniqueField: version >= since.uniqueField ? reader.int8() : 0,
    errorCode: version >= since.errorCode ? reader.int32() : assignorErrors.none,
    clientTags: new Map(version >= since.tags ? readList(reader, () => [text(), text()] as const) : []),
  }
}

export function formatProcessId(bytes: Uint8Array): string {
  const hex = Buffer.from(bytes).toString('hex')
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

type OffsetSum = readonly [TaskId, number]

function writeTaskLists(writer: Writer, { offsetSums }: SubscriptionInfo): void {
  const byRunning = Map.groupBy(offsetSums, ([, sum]) => sum === RUNNING)
  for (const isRunning of [true, false]) {
    writeList(writer, byRunning.get(isRunning) ?? [], ([id]) => writeTaskId(writer, id))
  }
}

function readTaskLists(reader: Reader): OffsetSum[] {
  return [RUNNING, UNKNOWN_SUM].flatMap((sum) => readList(reader, (): OffsetSum => [readTaskId(reader), sum]))
}

function writeOffsetSums(writer: Writer, { version, offsetSums }: SubscriptionInfo): void {
  if (version >= since.flatSums) {
    writeList(writer, offsetSums, ([id, sum]) => {
      writeTaskId(writer, id)
      writer.int64(sum)
      writer.nullableString(null)
    })
    return
  }
  const bySubtopology = Map.groupBy(offsetSums, ([id]) => parseTaskId(id).subtopology)
  writeList(writer, bySubtopology, ([subtopology, sums]) => {
    writer.int32(subtopology)
    writeList(writer, sums, ([id, sum]) => {
      writer.int32(parseTaskId(id).partition)
      writer.int64(sum)
    })
  })
}

function readOffsetSums(reader: Reader, version: number): OffsetSum[] {
  if (version >= since.flatSums) {
    return readList(reader, () => {
      const sum: OffsetSum = [readTaskId(reader), reader.int64()]
      // Skips the topology name, which only an experimental Java API sets.
      reader.nullableString()
      return sum
    })
  }
  return readList(reader, () => {
    const subtopology = reader.int32()
    return readList(reader, (): OffsetSum => [taskIdOf(subtopology, reader.int32()), reader.int64()])
  }).flat()
}
