import { open } from 'node:fs/promises'
import { ConnectError, schemas } from '@ottla/connect-data'
import { syncPath } from '@ottla/platform/internal/sync-path'
import { NodeDisk } from '@ottla/platform/node'
import { z } from 'zod'
import type { SinkTask } from '../define/connector.ts'
import { defineSink, defineSource } from '../define/define.ts'
import type { SinkRecord } from '../record.ts'
import { LineEncoder } from './line-encoder.ts'
import { lineOf } from './line-format.ts'
import { LineReader } from './line-reader.ts'

const valueSchema = schemas.string()

/**
 * A source connector that produces one record for each line of a text file, including lines that are appended later.
 */
export const fileStreamSource = defineSource({
  name: 'org.apache.kafka.connect.file.FileStreamSourceConnector',
  taskClassName: 'org.apache.kafka.connect.file.FileStreamSourceTask',
  version: '4.3.1',
  original: { name: "Kafka's file source", settings: {} },
  settings: {
    file: z
      .string()
      .optional()
      .meta({ description: 'The file to read. Standard input is read if this is not set.', importance: 'HIGH' }),
    topic: z.string().min(1).describe('The topic to write the lines to.'),
    'batch.size': z.int32().positive().default(2000).describe('The maximum number of lines in one batch.'),
  },
  supportsExactlyOnce: ({ file }) => Boolean(file),
  alterOffsets: (_settings, offsets) => {
    for (const { partition, offset } of offsets.filter((one) => one.offset !== null)) {
      if (typeof partition?.filename !== 'string') throw new ConnectError('a partition needs a filename')
      if (!z.int().min(0).safeParse(offset?.position).success)
        throw new ConnectError('an offset needs a position of 0 or more')
    }
    return true
  },
  listTopics: ({ topic }) => [topic],
  start: async ({ file, topic, 'batch.size': batchSize }, { offsetOf, logger, reportGap, reportWait }) => {
    const sourcePartition = file ? { filename: file } : null
    const stored = sourcePartition && (await offsetOf(sourcePartition))
    // A file can be written again with the same lines.
    const onRotation = (detail: string, at: string) =>
      reportGap?.({ code: 'ROWS_MAYBE_SKIPPED', subject: String(file), at, detail })
    const lines = new LineReader(file || undefined, Number(stored?.position ?? 0), logger, onRotation)
    return {
      poll: async () => {
        const batch = await lines.read(batchSize)
        reportWait?.(lines.isMissing ? `the file ${file} does not exist` : null)
        return batch.map(({ text, end }) => ({
          topic,
          valueSchema,
          value: text,
          sourcePartition,
          sourceOffset: { position: end },
        }))
      },
      stop: () => lines.close(),
    }
  },
})

/** A sink connector that appends each record's value to a text file as one line. */
export const fileStreamSink = defineSink({
  handlesFailures: true,
  takesConnectValues: true,
  name: 'org.apache.kafka.connect.file.FileStreamSinkConnector',
  taskClassName: 'org.apache.kafka.connect.file.FileStreamSinkTask',
  version: '4.3.1',
  original: { name: "Kafka's file sink", settings: {} },
  settings: {
    file: z
      .string()
      .optional()
      .meta({ description: 'The file to write. Standard output is used if this is not set.', importance: 'HIGH' }),
  },
  tasks: (_settings, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
  alterOffsets: () => true,
  start: ({ file }) => (file ? appendTo(file) : { put: print }),
})

async function appendTo(path: string): Promise<SinkTask> {
  const handle = await open(path, 'a')
  // Devices and pipes cannot be synced.
  const isFile = (await handle.stat()).isFile()
  try {
    if (isFile) await syncPath(new NodeDisk(), path)
  } catch (error) {
    await handle.close()
    throw error
  }
  const encoder = new LineEncoder()
  return {
    put: async (records) => {
      // Write the batch at once, so that lines from tasks that share the file do not interleave.
      const bytes = encoder.encode(records.map(lineOf))
      for (let written = 0; written < bytes.length;) written += (await handle.write(bytes, written)).bytesWritten
    },
    flush: () => (isFile ? handle.sync() : undefined),
    stop: () => handle.close(),
  }
}

function print(records: readonly SinkRecord[]): Promise<void> {
  const text = records.map((record) => `${lineOf(record)}\n`).join('')
  return new Promise((resolve, reject) => process.stdout.write(text, (error) => (error ? reject(error) : resolve())))
}
