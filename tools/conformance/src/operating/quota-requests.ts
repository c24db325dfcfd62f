import { alterClientQuotasApi, describeClientQuotasApi } from '@ottla/protocol/messages'
import { type Entity, entityOf, errorText, type QuotaStage } from './quota-stage.ts'

type Operation = readonly [key: string, value: number | string]

export interface RequestLine {
  readonly case: string
  readonly entity?: string
  readonly set?: Readonly<Record<string, number | string>>
  readonly entries?: readonly unknown[]
  readonly validate_only?: boolean
  readonly filter?: readonly (readonly [type: string, matchType: string | number, name: string | null])[]
  readonly strict?: boolean
}

const MATCH_TYPES = ['exact', 'default', 'any']

/**
 * Sends a recorded AlterClientQuotas request. Returns the response (`answer`) and the resulting quotas (`then`) in the
 * recording's format.
 */
export async function replayAlter(stage: QuotaStage, line: RequestLine): Promise<object> {
  await stage.removeAll()
  const entries = (await entriesOf(stage, line)).map(({ entity, ops }) => ({
    entity: entityOf(entity),
    ops: ops.map(([key, value]) =>
      value === 'remove' ? { key, remove: true } : { key, value: Number(String(value).replace('inf', 'Infinity')) },
    ),
  }))
  const response = await stage.admin.send(
    alterClientQuotasApi,
    { entries, validateOnly: line.validate_only === true },
    { versionMax: 0 },
  )
  const answer = response.entries.map(
    ({ entity, errorCode }) => `${entity.length === 0 ? '' : `${entityText(entity)}: `}${errorText(errorCode)}`,
  )
  // biome-ignore lint/suspicious/noThenProperty: the name in the recording; its value is not a function
  return { answer, then: await describe(stage, line) }
}

export async function replayDescribe(stage: QuotaStage, line: RequestLine): Promise<object> {
  if (line.filter !== undefined) return { answer: await describe(stage, line) }
  await stage.removeAll()
  for (const entry of line.entries as string[]) {
    const [, entity, key, value] = /^(.*): (.*)=(.*)$/.exec(entry)!
    await stage.set(entity!, key!, Number(value))
  }
  return { entries: (await describe(stage, line)).entries }
}

async function entriesOf(stage: QuotaStage, { entity, set, entries }: RequestLine) {
  if (entries !== undefined) return entries as { entity: string; ops: Operation[] }[]
  if (entity !== undefined) return [{ entity, ops: Object.entries(set!) }]
  // The recording has the name of the test case `remove-one-of-two` but not its requests, so they are written out here.
  await stage.set('user=u', 'producer_byte_rate', 1e9)
  await stage.set('user=u', 'consumer_byte_rate', 2e9)
  return [{ entity: 'user=u', ops: [['producer_byte_rate', 'remove'] as const] }]
}

async function describe({ admin }: QuotaStage, { filter = [], strict = false }: RequestLine) {
  const components = filter.map(([entityType, type, match]) => ({
    entityType,
    match,
    matchType: typeof type === 'number' ? type : MATCH_TYPES.indexOf(type),
  }))
  const { errorCode, entries } = await admin.send(describeClientQuotasApi, { components, strict })
  const texts = entries?.map(
    ({ entity, values }) =>
      `${entityText(entity)}: ${values.map(({ key, value }) => `${key}=${shortNumber(value)}`).join(' ')}`,
  )
  return { error: errorText(errorCode), entries: texts ?? null }
}

function entityText(entity: Entity): string {
  return entity
    .map(
      ({ entityType, entityName }) => `${entityType}=${entityName?.replace('<default>', '"<default>"') ?? '<default>'}`,
    )
    .sort()
    .join(' ')
}

/** Formats a number like printf's `%g`. */
function shortNumber(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'nan' : 'inf'
  const rounded = Number(value.toPrecision(6))
  return rounded >= 1e-4 && rounded < 1e6 ? String(rounded) : rounded.toExponential().replace(/e([+-])(\d)$/, 'e$10$2')
}
