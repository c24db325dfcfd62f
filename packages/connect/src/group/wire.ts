/**
 * The group protocol `connect`. Strings have an int16 length, arrays and bytes an int32.
 *
 *   metadata   := version url configOffset [allocation: bytes]                       the brackets from version 1 on
 *   assignment := version error leader leaderUrl configOffset jobs [revoked delayMs]
 *   jobs       := array of (connector, array of int32)                               -1 is the connector itself
 */
import { Reader, Writer } from '@ottla/protocol'
import { type Job, jobOf, parseJob } from '../storage/job.ts'

/** The protocol names used in JoinGroup, indexed by version. */
export const protocolNames = ['default', 'compatible', 'sessioned'] as const
export const EAGER = 0
export const SESSIONED = 2

export interface Assignment {
  readonly version: number
  /** Whether the leader was behind another member in the config topic, and therefore assigned nothing. */
  readonly isLeaderBehind: boolean
  readonly leader: string
  readonly leaderUrl: string
  readonly configOffset: number
  /** In version 0, all of the member's jobs. In later versions, only newly assigned jobs. */
  readonly jobs: readonly Job[]
  readonly revoked: readonly Job[]
  /** The delay after which the member must rejoin, or 0 if no rejoin is scheduled. */
  readonly delayMs: number
}

export interface MemberMetadata {
  readonly version: number
  readonly url: string
  readonly configOffset: number
  /** The member's current assignment. Its `jobs` lists every job that the member runs. */
  readonly allocation: Assignment | undefined
}

export function encodeMetadata({ version, url, configOffset, allocation }: MemberMetadata): Uint8Array {
  const writer = new Writer()
  writer.int16(version)
  writer.string(url)
  writer.int64(configOffset)
  if (version > EAGER)
    writer.nullableBytes(allocation === undefined ? null : encodeAssignment({ ...allocation, version }))
  return writer.finish()
}

export function decodeMetadata(bytes: Uint8Array): MemberMetadata {
  const reader = new Reader(bytes)
  const head = { version: reader.int16(), url: reader.string(), configOffset: reader.int64() }
  const allocation = head.version > EAGER ? reader.nullableBytes() : null
  return { ...head, allocation: allocation === null ? undefined : decodeAssignment(allocation) }
}

export function encodeAssignment(assignment: Assignment): Uint8Array {
  const writer = new Writer()
  writer.int16(assignment.version)
  writer.int16(assignment.isLeaderBehind ? 1 : 0)
  writer.string(assignment.leader)
  writer.string(assignment.leaderUrl)
  writer.int64(assignment.configOffset)
  writeJobs(writer, assignment.jobs)
  if (assignment.version > EAGER) {
    writeJobs(writer, assignment.revoked)
    writer.int32(assignment.delayMs)
  }
  return writer.finish()
}

export function decodeAssignment(bytes: Uint8Array): Assignment {
  const reader = new Reader(bytes)
  const version = reader.int16()
  return {
    version,
    isLeaderBehind: reader.int16() !== 0,
    leader: reader.string(),
    leaderUrl: reader.string(),
    configOffset: reader.int64(),
    jobs: readJobs(reader),
    revoked: version > EAGER ? readJobs(reader) : [],
    delayMs: version > EAGER ? reader.int32() : 0,
  }
}

function writeJobs(writer: Writer, jobs: readonly Job[]): void {
  const byConnector = new Map<string, number[]>()
  for (const { connector, task } of jobs.map(parseJob)) {
    const tasks = byConnector.get(connector) ?? []
    tasks.push(task)
    byConnector.set(connector, tasks)
  }
  writer.arrayLength(byConnector.size)
  for (const [connector, tasks] of byConnector) {
    writer.string(connector)
    writer.arrayLength(tasks.length)
    for (const task of tasks) writer.int32(task)
  }
}

const CONNECTOR_BYTES_MIN = 6
const TASK_BYTES = 4

function readJobs(reader: Reader): Job[] {
  const jobs: Job[] = []
  for (let connectors = reader.nullableArrayLength(CONNECTOR_BYTES_MIN); connectors > 0; connectors -= 1) {
    const connector = reader.string()
    for (let tasks = reader.arrayLength(TASK_BYTES); tasks > 0; tasks -= 1) jobs.push(jobOf(connector, reader.int32()))
  }
  return jobs
}
