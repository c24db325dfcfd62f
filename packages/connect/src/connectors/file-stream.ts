import { open } from 'node:fs/promises'
import { stringifyExactJson } from '@ottla/java-compat/json'
import { z } from 'zod'
import type { SinkTask } from '../define/connector.ts'
import { defineSink, defineSource } from '../define/define.ts'
import { ConnectError } from '../errors.ts'
import type { SinkRecord } from '../record.ts'
import { schemas } from '../values/schema.ts'
import { isPlainObject } from '../values/struct.ts'
import { LineReader } from './line-reader.ts'

const valueSchema = schemas.string()

/** Each line of a text file, also of those that are written later, becomes a record. */
export const fileStreamSource = defineSource({
  name: 'org.apache.kafka.connect.file.FileStreamSourceConnector',
  taskClassName: 'org.apache.kafka.connect.file.FileStreamSourceTask',
  version: '4.3.1',
  settings: {
    file: z
      .string()
      .optional()
      .meta({ description: 'The path of the file; standard input if left out.', importance: 'HIGH' }),
    topic: z.string().min(1).describe('Where the lines go.'),
    'batch.size': z.int32().positive().default(2000).describe('How many lines are handed on together at most.'),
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
  start: async ({ file, topic, 'batch.size': batchSize }, { offsetOf, logger }) => {
    const sourcePartition = file ? { filename: file } : null
    const stored = sourcePartition && (await offsetOf(sourcePartition))
    const lines = new LineReader(file || undefined, Number(stored?.position ?? 0), logger)
    return {
      poll: async () =>
        (await lines.read(batchSize)).map(({ text, end }) => ({
          topic,
          valueSchema,
          value: text,
          sourcePartition,
          sourceOffset: { position: end },
        })),
      stop: () => lines.close(),
    }
  },
})

/** Each record becomes a line at the end of a text file. */
export const fileStreamSink = defineSink({
  name: 'org.apache.kafka.connect.file.FileStreamSinkConnector',
  taskClassName: 'org.apache.kafka.connect.file.FileStreamSinkTask',
  version: '4.3.1',
  settings: {
    file: z
      .string()
      .optional()
      .meta({ description: 'The path of the file; standard output if left out.', importance: 'HIGH' }),
  },
  tasks: (_settings, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
  alterOffsets: () => true,
  start: ({ file }) => (file ? appendTo(file) : { put: print }),
})

async function appendTo(path: string): Promise<SinkTask> {
  const handle = await open(path, 'a')
  // Devices and pipes cannot be synced.
  const isFile = (await handle.stat()).isFile()
  return {
    put: async (records) => {
      // One write for the batch, so that the lines of tasks that share the file do not mix.
      const bytes = Buffer.from(linesOf(records))
      for (let written = 0; written < bytes.length; ) written += (await handle.write(bytes, written)).bytesWritten
    },
    flush: () => (isFile ? handle.sync() : undefined),
    stop: () => handle.close(),
  }
}

function print(records: readonly SinkRecord[]): Promise<void> {
  return new Promise((resolve, reject) =>
    process.stdout.write(linesOf(records), (error) => (error ? reject(error) : resolve())),
  )
}

function linesOf(records: readonly SinkRecord[]): string {
  let text = ''
  for (const { value } of records) text += `${isPlainObject(value) ? stringifyExactJson(value) : String(value)}\n`
  return text
}
