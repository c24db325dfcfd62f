import { z } from 'zod'
import { count, flag, instant } from '../routing/input.ts'

export const streamQuery = z.strictObject({
  from: z
    .union([z.enum(['earliest', 'latest']), instant], 'expected earliest, latest or a time')
    .optional()
    .describe('Where to begin: latest (the default), earliest, or a time'),
  until: z.literal('end').optional().describe("Stop at the topic's current end offsets"),
  partitions: z
    .string()
    .regex(/^\d{1,9}(,\d{1,9})*$/, 'expected numbers with commas between them')
    .transform((text) => [...new Set(text.split(',').map(Number))])
    .optional(),
  key: z.string().optional().describe('Only records with this key'),
  filter: z
    .string()
    .max(4_000)
    .optional()
    .describe('A JavaScript expression over key, value, headers, partition, offset and timestamp'),
  snapshot: flag.optional().describe('First the latest record of each key, then all changes'),
  latest: count
    .pipe(z.int().max(60_000))
    .optional()
    .describe('Send only the latest record of each key per interval of this many milliseconds'),
  format: z.enum(['auto', 'json', 'string', 'binary']).default('auto'),
  readable: flag
    .optional()
    .describe('Avro with decimals as numbers, times in ISO 8601, and nullable values without a wrapper'),
  isolation: z.enum(['read_committed', 'read_uncommitted']).default('read_committed'),
  last_event_id: z.string().optional().describe('Resume after this event, as with the header Last-Event-ID'),
  credit: count
    .optional()
    .describe('For a WebSocket: the initial number of records to send. Each message {"credit": N} allows N more'),
  access_token: z.string().optional().describe('A bearer token, for browsers'),
})

export type StreamQuery = z.output<typeof streamQuery>
