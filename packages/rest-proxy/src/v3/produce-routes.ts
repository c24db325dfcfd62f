import { HttpError } from '@ottla/http-server'
import { elementsOf, membersOf } from '@ottla/record-io'
import { z } from 'zod'
import { memberText } from '../records/encoding.ts'
import { writableTopic } from '../records/writing.ts'
import { ProduceStream } from './produce-stream.ts'
import {
  type Failure,
  failureOf,
  failureShape,
  type Prepared,
  prepare,
  recordShape,
  reportShape,
  send,
} from './produced-record.ts'
import { clusterRoute, TOPIC } from './resources.ts'

const BATCH_RECORDS_MAX = 10_000

const id = z.string().min(1).max(80)

export const produceRoutes = [
  clusterRoute({
    method: 'POST',
    path: `${TOPIC}/records`,
    summary: 'Produce records',
    body: recordShape.describe(
      'One record, or any number that follow each other. Each gets a report with its own error_code.',
    ),
    result: z.union([reportShape.extend({ error_code: z.literal(200) }), failureShape]).optional(),
    isStreaming: true,
    handle: async (call) => void (await new ProduceStream(call).run()),
  }),
  clusterRoute({
    method: 'POST',
    path: `${TOPIC}/records:batch`,
    summary: 'Produce a batch of records',
    body: z.strictObject({ entries: z.array(recordShape.extend({ id })).min(1).max(BATCH_RECORDS_MAX) }),
    result: z.object({
      successes: z.array(reportShape.extend({ id })),
      failures: z.array(failureShape.extend({ id })),
    }),
    status: 207,
    async handle(call) {
      const { entries } = call.body
      if (new Set(entries.map(({ id }) => id)).size < entries.length) {
        throw new HttpError(400, 'two entries have the same id')
      }
      await writableTopic(call.caller, call.params.topic_name!)
      const texts = elementsOf(memberText(membersOf(call.bytes.toString('latin1')), 'entries')!)
      const prepared: (Prepared | Failure)[] = []
      for (const [index, entry] of entries.entries()) {
        prepared.push(await prepare(call, entry, texts[index]!).catch((error: unknown) => failureOf(error, call)))
      }
      const reports = (await send(call, prepared)).map((report, index) => ({ id: entries[index]!.id, ...report }))
      return {
        successes: reports.flatMap((report) => ('error_code' in report ? [] : report)),
        failures: reports.flatMap((report) => ('error_code' in report ? report : [])),
      }
    },
  }),
]
