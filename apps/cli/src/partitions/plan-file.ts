import { ANY_DIRECTORY, type PlannedPartition } from '@ottla/operations'
import { InputError } from '../errors/report.ts'
import { isWholeNumber, listIn, partitionIn, readJsonFile, rejectDuplicates } from './json-file.ts'

/** Formats a plan as one line of JSON, in the format of Kafka's tool. */
export function planText(partitions: readonly PlannedPartition[]): string {
  const entries = partitions.map(({ topic, partition, replicas, logDirs }) => ({
    topic,
    partition,
    replicas,
    log_dirs: logDirs ?? replicas.map(() => ANY_DIRECTORY),
  }))
  return JSON.stringify({ version: 1, partitions: entries })
}

export function readPlan(path: string): PlannedPartition[] {
  const value = versioned(path)
  const plan = listIn(path, value, 'partitions').map((item) => plannedIn(path, item))
  if (plan.length === 0) throw new InputError(`${path} lists no partitions`)
  rejectDuplicates(path, plan)
  return plan
}

/** Reads the topics from a `--topics-to-move-json-file`. */
export function readTopics(path: string): string[] {
  const topics = listIn(path, versioned(path), 'topics').map(({ topic }) => {
    if (typeof topic !== 'string') throw new InputError(`${path}: each of "topics" needs a "topic"`)
    return topic
  })
  if (topics.length === 0) throw new InputError(`${path} lists no topics`)
  return [...new Set(topics)]
}

function versioned(path: string): unknown {
  const value = readJsonFile(path) as { version?: unknown } | null
  const version = value?.version ?? 1
  if (version !== 1) throw new InputError(`${path} has version ${JSON.stringify(version)}; only 1 is known`)
  return value
}

function plannedIn(path: string, item: Record<string, unknown>): PlannedPartition {
  const name = partitionIn(path, item)
  const { replicas, log_dirs: logDirs } = item
  const reject = (why: string) => new InputError(`${path}: ${name.topic}-${name.partition} ${why}`)
  if (!Array.isArray(replicas) || !replicas.every(isWholeNumber)) throw reject('needs "replicas", a list of broker ids')
  if (replicas.length === 0) throw reject('has an empty list of replicas')
  const repeated = replicas.find((id, index) => replicas.indexOf(id) !== index)
  if (repeated !== undefined) throw reject(`has broker ${repeated} twice among its replicas`)
  if (logDirs === undefined) return { ...name, replicas }
  if (!Array.isArray(logDirs) || !logDirs.every((folder) => typeof folder === 'string')) {
    throw reject('has "log_dirs" that are not a list of directories')
  }
  if (logDirs.length !== replicas.length) {
    throw reject(`has ${replicas.length} replicas and ${logDirs.length} log_dirs: each replica needs one`)
  }
  return { ...name, replicas, logDirs }
}
