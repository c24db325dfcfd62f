import {
  type ConnectValue,
  converters,
  DataError,
  type SourceContext,
  type SourceRecordInput,
  type SourceTask,
} from '@ottla/connect'
import { described, getOwn, isPlainObject } from '@ottla/connect/formats'
import { messageOf, rateLimited } from '@ottla/platform'
import { ApiClient, urlPart } from './api-client.ts'
import { type HttpRequest, type HttpResponse, requestText } from './http-client.ts'
import { retryAfterMs } from './retry-after.ts'
import { fillTemplate, type HttpSourceSettings, parseHeaders } from './settings.ts'

/** A source offset. `skip` counts the records of the cursor's current page that were already written. */
type Position = { readonly offset: string; readonly skip?: number }

interface Entity {
  readonly name: string
  position: Position
  dueAtMs: number
  hasFoundData: boolean
  /** The `id` fields of the items that the cursor's current page had at the last request. */
  pageIds?: ReadonlySet<ConnectValue> | undefined
}

export async function startHttpSource(settings: HttpSourceSettings, context: SourceContext): Promise<SourceTask> {
  const { clock } = context.platform
  const logger = rateLimited(context.logger, clock, 600_000)
  const json = converters.get('org.apache.kafka.connect.json.JsonConverter')!.create({ 'schemas.enable': 'false' })
  const first = settings['http.initial.offset'] || (settings['http.offset.mode'] === 'SIMPLE_INCREMENTING' ? '0' : '')
  const entities: Entity[] = []
  for (const name of settings['entity.names'].length > 0 ? settings['entity.names'] : ['']) {
    const stored = await context.offsetOf({ entityName: name })
    entities.push({
      name,
      position: { offset: String(stored?.offset ?? first), skip: Number(stored?.skip ?? 0) },
      dueAtMs: 0,
      hasFoundData: false,
    })
  }
  const api = await ApiClient.open(settings, context)
  const parsed = async ({ body }: HttpResponse) => (await json.toConnectData('', body.length === 0 ? null : body)).value
  return {
    poll: async () => {
      const entity = entities.reduce((one, other) => (other.dueAtMs < one.dueAtMs ? other : one))
      if (entity.dueAtMs > clock.monotonicMs()) return []
      const request = requestOf(settings, entity)
      const response = await api.send(request)
      const before = entity.position.offset
      try {
        const records = recordsOf(settings, entity, await parsed(response))
        if (!entity.hasFoundData)
          logger.warn({ entity: entity.name }, 'no response has had a value at http.response.data.json.pointer yet')
        // Some APIs return a new cursor with every empty page, so only a page with records is followed at once.
        const hasNextPage =
          settings['http.offset.mode'] === 'CURSOR_PAGINATION' &&
          entity.position.offset !== before &&
          records.length > 0
        const waitMs = Math.max(
          hasNextPage ? 0 : settings['request.interval.ms'],
          retryAfterMs(response.headers, clock.now()),
        )
        entity.dueAtMs = clock.monotonicMs() + waitMs
        return records
      } catch (cause) {
        throw new DataError(`the response to ${requestText(request)} is not valid: ${messageOf(cause)}`, { cause })
      }
    },
    stop: () => api.close(),
  }
}

function requestOf(settings: HttpSourceSettings, { name, position }: Entity): HttpRequest {
  const fill = (template: string, escaped: (text: string) => string) =>
    fillTemplate(template, (placeholder) => escaped(placeholder === 'offset' ? position.offset : name))
  const url = new URL(fill(settings.url, urlPart))
  for (const pair of settings['http.request.parameters'].split(settings['http.request.parameters.separator'])) {
    const [key, ...value] = pair.split('=')
    if (key) url.searchParams.append(key.trim(), fill(value.join('='), String))
  }
  const body = fill(settings['http.request.body'], (text) => JSON.stringify(text).slice(1, -1))
  const headers = {
    accept: 'application/json',
    ...(body !== '' && { 'content-type': 'application/json' }),
    ...parseHeaders(settings['http.request.headers'], settings['http.request.headers.separator']),
  }
  return { method: settings['http.request.method'], url, headers, body: body || undefined }
}

/** Converts an API response to source records, and advances `entity.position` past them. */
function recordsOf(settings: HttpSourceSettings, entity: Entity, response: ConnectValue): SourceRecordInput[] {
  const { offset, skip = 0 } = entity.position
  const mode = settings['http.offset.mode']
  const pointer = settings['http.response.data.json.pointer']
  const found = resolvePointer(response, pointer)
  // Some APIs omit an empty list, so a missing one is a mistake only if the response has other data.
  if (found === undefined && !entity.hasFoundData && hasData(response))
    throw new DataError(
      `http.response.data.json.pointer is ${pointer}, but the response has only ${Object.keys(response!).slice(0, 20).join(', ')}`,
    )
  entity.hasFoundData ||= found !== undefined
  const data = found ?? []
  const items: readonly ConnectValue[] = Array.isArray(data) ? data : [data]
  const cursor = mode === 'CURSOR_PAGINATION' ? resolvePointer(response, settings['http.next.page.json.pointer']) : null
  const next = cursor ? offsetText(cursor, 'http.next.page.json.pointer') : offset
  const positionAfter = (index: number): Position => {
    if (mode === 'SIMPLE_INCREMENTING') return { offset: String(BigInt(offset) + BigInt(index + 1)) }
    if (mode === 'CHAINING')
      return {
        offset: offsetText(
          resolvePointer(items[index], settings['http.offset.json.pointer']),
          'http.offset.json.pointer',
        ),
      }
    return next !== offset && index === items.length - 1 ? { offset: next } : { offset, skip: index + 1 }
  }
  const topic = fillTemplate(settings['topic.name.pattern'], () => entity.name)
  const sourcePartition = { entityName: entity.name }
  // When an item is removed from the last page, a new one moves to a position that was already counted.
  const ids = items.map((item) => (isPlainObject(item) && typeof item.id !== 'object' ? item.id : undefined))
  const fresh = [...items.keys()].filter((index) => index >= skip || entity.pageIds?.has(ids[index]) === false)
  if (next !== offset) entity.pageIds = undefined
  else if (items.length > 0) entity.pageIds = new Set(ids)
  const records = fresh.map((index, at) => ({
    topic,
    value: items[index],
    sourcePartition,
    sourceOffset: positionAfter((fresh[at + 1] ?? items.length) - 1),
  }))
  entity.position = next === offset ? (records.at(-1)?.sourceOffset ?? entity.position) : { offset: next }
  return records
}

function hasData(value: ConnectValue): boolean {
  return Array.isArray(value) ? value.length > 0 : isPlainObject(value) && Object.values(value).some(hasData)
}

function offsetText(value: ConnectValue, setting: string): string {
  if (['string', 'number', 'bigint'].includes(typeof value) || value instanceof Number) return String(value)
  throw new DataError(`${setting} points to ${described(value)}, and not to a string or a number`)
}

/** Resolves a JSON Pointer (RFC 6901). */
function resolvePointer(document: ConnectValue, pointer: string): ConnectValue {
  const steps = pointer.split('/').slice(1)
  return steps.reduce<ConnectValue>((value, step) => {
    if (Array.isArray(value)) return value[Number(step)]
    return isPlainObject(value) ? getOwn(value, step.replaceAll('~1', '/').replaceAll('~0', '~')) : undefined
  }, document)
}
