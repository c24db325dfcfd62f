/** Lists and acknowledges the gaps of every kind of service in one form. */
import type { Client } from '@ottla/client'
import { type GapCode, GapLedger, type GapListing } from '@ottla/platform/gaps'
import { KafkaError } from '@ottla/protocol'
import { InputError } from '@ottla/record-io'

/** The services with gaps. Those with a REST API have the field of a gap's owner, and the start of that owner's path. */
const ROUTES = {
  connect: { field: 'connector', path: 'connectors' },
  tables: { field: 'table', path: 'tables' },
  sql: { field: 'query', path: 'queries' },
} as const

export type GapService = keyof typeof ROUTES | 'links'

/** A gap with the connector, table, query or link that has it. A link does not know the times, which are then 0. */
export interface OpenGap extends GapListing {
  readonly service: GapService
  readonly owner: string
  /** For a table, the connector that writes it and keeps the gap. */
  readonly connector?: string
}

/** Connect lists a table's gap too, as that of its connector. Only the table's entry is kept. */
export function withoutDuplicateGaps(gaps: readonly OpenGap[]): OpenGap[] {
  const keyOf = ({ id, firstMs, owner, connector = owner }: OpenGap) => `${id} ${firstMs} ${connector}`
  const ofTables = new Set(gaps.filter(({ service }) => service === 'tables').map(keyOf))
  return gaps.filter((gap) => gap.service !== 'connect' || !ofTables.has(keyOf(gap)))
}

export interface GapSource {
  list(): Promise<OpenGap[]>
  acknowledge(gap: Pick<OpenGap, 'owner' | 'id'>): Promise<void>
}

/** `request` sends a request without a body to the service, and resolves with the parsed response. */
export function restGapSource(
  service: keyof typeof ROUTES,
  request: (method: 'GET' | 'POST', path: `/${string}`) => Promise<unknown>,
): GapSource {
  const { field, path } = ROUTES[service]
  return {
    async list() {
      const { gaps } = Object(await request('GET', '/gaps')) as { gaps?: (GapListing & Record<typeof field, string>)[] }
      if (!Array.isArray(gaps)) throw new InputError('the response has no list of gaps')
      return gaps.map(({ [field]: owner, ...gap }) => ({ service, owner, ...(gap as GapListing) }))
    },
    async acknowledge({ owner, id }) {
      await request('POST', `/${path}/${encodeURIComponent(owner)}/gaps/${encodeURIComponent(id)}/acknowledge`)
    },
  }
}

export function listLinks({ admin }: Client): ReturnType<Client['admin']['links']['list']> {
  return admin.links.list().catch((error: unknown) => {
    // Apache Kafka has no links.
    if (error instanceof KafkaError && error.errorName === 'UNSUPPORTED_VERSION') return []
    throw error
  })
}

export function linkGapSource(client: Client): GapSource {
  const list = async () => {
    const links = await listLinks(client)
    return links.flatMap(({ name: owner, topics }) =>
      topics.flatMap(({ name: subject, state, cause, warning }) => {
        const ledger = new GapLedger({ clock: { now: () => 0 } })
        const report = (code: GapCode, text: string, remedy?: string) =>
          ledger.report({ code, subject, detail: `${subject}: ${text}`, remedy }, 'continue')
        // A failure's cause includes its remedy.
        if (state === 'failed') report('LINK_BROKEN', cause ?? '', '')
        if (warning) report('LINK_UNVERIFIED', warning, state === 'copying' ? undefined : '')
        return ledger.list().map((gap): OpenGap => ({ service: 'links', owner, ...gap }))
      }),
    )
  }
  return {
    list,
    async acknowledge({ owner, id }) {
      const gap = (await list()).find((one) => one.owner === owner && one.id === id)
      if (gap === undefined) throw new InputError(`the link ${owner} has no gap ${id}`)
      if (gap.isCertain) throw new InputError(`a link cannot pass this gap. ${gap.message}`)
      await client.admin.links.acknowledge(owner, [gap.subject])
    },
  }
}
