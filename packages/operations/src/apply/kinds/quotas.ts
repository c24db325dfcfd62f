import type { QuotaChange } from '@ottla/client'
import { messageOf } from '@ottla/platform'
import { quotaEntityText, type StoredQuota } from '../../configs/quotas.ts'
import {
  type Adapter,
  deletionOf,
  inBatches,
  type Report,
  type Services,
  type Step,
  warnOfLeftovers,
} from '../adapter.ts'

export const quotas: Adapter<ReadonlyMap<string, StoredQuota>, QuotaChange> = {
  kind: 'quota',
  section: 'quotas',
  service: 'client',

  async read({ client }) {
    return new Map((await client.admin.quotas.list()).map((quota) => [quotaEntityText(quota.entity), quota]))
  },

  plan(declaration, state, _options, findings) {
    return [...declaration.quotas].flatMap(([name, { at, entity, values }]): Step<QuotaChange>[] => {
      const current = state.get(name)?.values ?? {}
      const leftovers = Object.keys(current).filter((field) => !(field in values))
      warnOfLeftovers(findings, at, `the quota of ${name}`, leftovers, 'null resets a setting')
      const changed = Object.entries(values)
        .map(([field, value]) => [field, value ?? undefined] as const)
        .filter(([field, value]) => value !== current[field])
      if (changed.length === 0) return []
      const differences = changed.map(([field, value]) => ({
        field,
        from: current[field]?.toString(),
        to: value?.toString(),
      }))
      const work = { entity, values: Object.fromEntries(changed) }
      return [{ action: state.has(name) ? 'update' : 'create', name, at, differences, work }]
    })
  },

  undeclared(declaration, state) {
    return [...state]
      .filter(([name]) => !declaration.quotas.has(name))
      .map(([name, { entity, values }]) => ({
        step: deletionOf(name, {
          entity,
          values: Object.fromEntries(Object.keys(values).map((key) => [key, undefined])),
        }),
        names: [entity.user ?? entity['client-id'] ?? []].flat(),
      }))
  },

  check(services, steps, context) {
    return send(services, steps, true, ({ at, name }, error) => {
      if (error !== undefined) context.problem(at, `quota of ${name}: ${messageOf(error)}`)
    })
  },

  apply: (services, steps, report) => send(services, steps, false, report),

  describe(state) {
    const entries = [...state.values()].map(({ entity: { 'client-id': clientId, ...others }, values }) => ({
      ...others,
      clientId,
      config: values,
    }))
    return { quotas: entries }
  },
}

function send({ client }: Services, steps: readonly Step<QuotaChange>[], validateOnly: boolean, report: Report) {
  return inBatches(
    steps,
    (batch) =>
      client.admin.quotas.alter(
        batch.map(({ work }) => work),
        { validateOnly },
      ),
    report,
  )
}
