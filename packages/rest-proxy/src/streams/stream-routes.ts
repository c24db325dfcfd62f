import type { TopicDescription } from '@ottla/client'
import { identityOf } from '@ottla/client/parts'
import { errorBodyOf, HttpError, wantsWebSocket } from '@ottla/http-server'
import { openEventStream } from '@ottla/http-server/api'
import { GuardedFilter } from '@ottla/record-io/guarded-filter'
import { explainError, protectiveHeaders } from '../routing/responses.ts'
import { type Call, route } from '../routing/route.ts'
import { existingTopic, partitionIn, requirePermission } from '../topics.ts'
import { recordEventShape } from './event-text.ts'
import { EventWriter } from './event-writer.ts'
import type { Outlet, StreamEvent } from './outlet.ts'
import { Positions } from './positions.ts'
import { type StreamQuery, streamQuery } from './stream-query.ts'
import { TopicStream } from './topic-stream.ts'

const FILTER_LIMITS = { timeMs: 200, memoryBytes: 64 * 1024 * 1024 }

type StreamCall = Call<unknown, StreamQuery>

/** How long a client has to read the last event of a failed or stopped stream. */
const LAST_EVENT_MS = 1_000

export const streamRoutes = [
  route({
    method: 'GET',
    path: '/topics/{topic_name}/stream',
    summary: 'Stream records as server-sent events or over a WebSocket',
    query: streamQuery,
    result: recordEventShape.optional(),
    resultTypes: ['text/event-stream'],
    isStreaming: true,
    async handle(call) {
      const { streams, filters } = call.services.quotas
      const filterCount = call.query.filter === undefined ? 0 : 1
      streams.take()
      const ended = new AbortController()
      try {
        filters.take(filterCount)
        await stream(call, ended).finally(() => filters.release(filterCount))
      } finally {
        ended.abort()
        streams.release()
      }
      return undefined
    },
  }),
]

/** Validates the request and runs the stream. Validation comes first, so that its errors get an HTTP status. */
async function stream(call: StreamCall, ended: AbortController): Promise<void> {
  const { client, params, query, request, services } = call
  const topic = params.topic_name!
  const described = await existingTopic(client, topic)
  requirePermission(described, 'read', topic)
  const lastId = request.headers['last-event-id']?.toString() || query.last_event_id || undefined
  const positions = await startOf(call, described, lastId === undefined ? undefined : Positions.parse(lastId))
  const { signal } = ended
  const filterOptions = { limits: FILTER_LIMITS, label: 'filter', clock: services.clock, signal }
  const filter = query.filter === undefined ? undefined : await GuardedFilter.compile(query.filter, filterOptions)
  const outlet = await outletOf(call)
  if (outlet === undefined) return

  const onClose = () => ended.abort()
  const onStop = () => {
    ended.abort()
    services.clock.setTimer(LAST_EVENT_MS, () => outlet.destroy())
  }
  const { socket } = request
  socket.on('close', onClose)
  services.stopping.addEventListener('abort', onStop)
  if (socket.destroyed || services.stopping.aborted) onStop()
  const writer = new EventWriter({ outlet, positions, query, filter, services, signal })
  const isResumed = lastId !== undefined
  try {
    const options = { client, topic, query, positions, isResumed, writer, services, signal }
    await new TopicStream(options).run()
  } catch (error) {
    if (!signal.aborted) await writer.sendEvent('failure', errorBodyOf(explainError(error, services)))
  } finally {
    socket.off('close', onClose)
    services.stopping.removeEventListener('abort', onStop)
    outlet.end()
  }
}

async function outletOf({ request, response, query }: StreamCall): Promise<Outlet | undefined> {
  if (wantsWebSocket(request)) {
    const { openWebSocketOutlet } = await import('./websocket-outlet.ts')
    return openWebSocketOutlet(response, query.credit)
  }
  if (query.credit !== undefined)
    throw new HttpError(400, 'credit needs a WebSocket, on which the client can give more')
  // The `x-accel-buffering` header keeps nginx from buffering the stream.
  const stream = openEventStream(response, { ...protectiveHeaders, 'x-accel-buffering': 'no' })
  // Records have no event name, so that `onmessage` gets them.
  const toEvent = (event: StreamEvent) => (event.name === 'record' ? { id: event.id, data: event.data } : event)
  return { ...stream, send: (events) => stream.send(events.map(toEvent)) }
}

async function startOf(
  call: StreamCall,
  described: TopicDescription,
  resumed: Positions | undefined,
): Promise<Positions> {
  const { client, params, query } = call
  const topic = params.topic_name!
  if (resumed !== undefined) partitionIn(described, topic, resumed.length - 1)
  const numbers = query.partitions ?? described.partitions.map(({ partition }) => partition)
  const wanted = numbers.map((number) => ({ topic, partition: partitionIn(described, topic, number).partition }))
  // When resuming, a partition that is missing from the event id was added later, so it is read from the start.
  const isWhole = query.snapshot === true || query.until === 'end'
  const from = resumed === undefined ? (query.from ?? (isWhole ? 'earliest' : 'latest')) : 'earliest'
  const isolation = query.isolation === 'read_committed' ? 'read-committed' : 'read-uncommitted'
  // Fetch the end offsets first. They are the fallback for a timestamp after the last record, and this order loses no
  // record written in between.
  const ends = typeof from === 'number' ? await client.admin.partitions.offsetsAt(wanted, 'latest', isolation) : []
  const starts = await client.admin.partitions.offsetsAt(wanted, from, isolation)
  const positions = resumed?.inSameLog() ?? new Positions()
  if (resumed === undefined) positions.identify(identityOf(client, topic))
  for (const [index, { partition }] of wanted.entries()) {
    positions.set(partition, resumed?.get(partition) ?? (starts[index]! < 0 ? ends[index]! : starts[index]!))
  }
  return positions
}
