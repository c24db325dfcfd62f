import { readFile, stat } from 'node:fs/promises'
import {
  ConfigError,
  type ConnectValue,
  type SourceContext,
  type SourceRecordInput,
  type SourceTask,
} from '@ottla/connect'
import { AvroInput, AvroOutput, avroReader, connectSchemaOf, pause } from '@ottla/connect/formats'
import { decodeText } from '@ottla/platform'
import { SeededRandom } from '@ottla/platform/simulated'
import { AvroParser } from '@ottla/serdes/formats'
import { generatorOf, newDraw } from './generator.ts'
import { quickstarts } from './quickstarts.ts'
import type { DatagenSettings } from './settings.ts'

/**
 * Records due within this time are returned in one batch, so that timer resolution does not limit a short
 * `max.interval`.
 */
const BATCH_MS = 20
const BATCH_MAX = 500
const SCHEMA_BYTES_MAX = 16 * 1024 * 1024

export async function startDatagen(settings: DatagenSettings, context: SourceContext): Promise<SourceTask> {
  const { taskId, platform, signal } = context
  const sourcePartition = { 'task.id': taskId }
  const recordAt = await recordMaker(settings, `${settings['random.seed'] || platform.random.float()}/${taskId}`)
  const countMax = settings.iterations > 0 ? settings.iterations : Infinity
  let count = Number((await context.offsetOf(sourcePartition))?.['current.iteration'] ?? 0)
  let waitMs = 0
  return {
    poll: async () => {
      if (waitMs > 0) await pause(platform.clock, waitMs, signal)
      const records: SourceRecordInput[] = []
      for (waitMs = 0; waitMs < BATCH_MS && records.length < BATCH_MAX && count < countMax;) {
        records.push({ ...recordAt(count++), sourcePartition, sourceOffset: { 'current.iteration': count } })
        waitMs += platform.random.float() * settings['max.interval']
      }
      return records
    },
  }
}

/**
 * Creates the record generator. A record depends only on the seed and its index, so a restarted task continues the same
 * sequence.
 */
export async function recordMaker(
  settings: DatagenSettings,
  seed: string,
): Promise<(index: number) => SourceRecordInput> {
  const quickstart = settings.quickstart === '' ? undefined : quickstarts[settings.quickstart]
  const text = quickstart
    ? JSON.stringify(quickstart.schema)
    : settings['schema.string'] || (await readSchema(settings['schema.filename']))
  const type = new AvroParser().parse(text)
  if (type.kind !== 'record') throw new ConfigError('the schema has to be a record')
  const valueSchema = connectSchemaOf(type, undefined, true)!
  const keyName = settings['schema.keyfield'] || quickstart?.key
  const keySchema = valueSchema.fields?.find(({ name }) => name === keyName)?.schema ?? null
  if (keyName && keySchema === null) throw new ConfigError(`it does not have the field ${keyName} of schema.keyfield`)
  const generate = generatorOf(type)
  const read = avroReader(type, valueSchema)
  const output = new AvroOutput()
  return (index) => {
    const bytes = output.collect(() => generate(newDraw(new SeededRandom(`${seed}/${index}`), index), output))
    const value = read(new AvroInput(bytes as Buffer)) as Record<string, ConnectValue>
    return { topic: settings['kafka.topic'], keySchema, key: keyName ? value[keyName] : null, valueSchema, value }
  }
}

async function readSchema(path: string): Promise<string> {
  const stats = await stat(path)
  if (!stats.isFile() || stats.size > SCHEMA_BYTES_MAX) throw new ConfigError(`${path} is not a file of up to 16 MiB`)
  const { text } = decodeText(await readFile(path))
  // Check the content before parsing, because parser errors quote it and a REST client may name any file.
  if (!/"type"\s*:\s*"record"/.test(text)) throw new ConfigError(`${path} does not hold the Avro schema of a record`)
  return text
}
